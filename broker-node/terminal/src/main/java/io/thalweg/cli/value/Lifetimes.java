package io.thalweg.cli.value;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code 30s}, {@code 15m}, {@code 12h}, {@code 90d}. A bare number is refused: other tools take it for days. */
public final class Lifetimes {
    private static final Pattern FORM = Pattern.compile("(\\d{1,10})([smhd])");
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private Lifetimes() {}

    /** Throws {@code IllegalArgumentException} for any other text. */
    public static Duration parse(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("'" + text + "' is not a duration such as 15m, 12h or 90d");
        }
        long number = Long.parseLong(matcher.group(1));
        Duration lifetime = switch (matcher.group(2)) {
            case "s" -> Duration.ofSeconds(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofDays(number);
        };
        if (lifetime.isZero() || lifetime.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("the duration must be between 1s and " + LONGEST.toDays() + "d");
        }
        return lifetime;
    }
}
