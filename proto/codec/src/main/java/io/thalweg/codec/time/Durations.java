package io.thalweg.codec.time;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the durations of options and settings: a whole number and a unit, such as {@code 500ms} or {@code 7d}. */
public final class Durations {
    private static final Pattern FORM = Pattern.compile("0*(\\d{1,100})\\s*([a-zA-Z]*)");
    private static final int MAX_DIGITS = 18;

    private Durations() {}

    /**
     * Returns null if the text is no duration. {@code 6M} is none, because it may mean months. The result is at most
     * {@link Long#MAX_VALUE} milliseconds.
     *
     * @param defaultUnit the unit of a bare number, such as {@code s}; empty if a unit is required
     */
    public static @Nullable Duration parse(String text, String defaultUnit) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches() || parts.group(2).equals("M")) {
            return null;
        }
        long unit = unitMillis(
                parts.group(2).isEmpty() ? defaultUnit : parts.group(2).toLowerCase(Locale.ROOT));
        long number = parts.group(1).length() > MAX_DIGITS ? Long.MAX_VALUE : Long.parseLong(parts.group(1));
        return unit == 0 ? null : Duration.ofMillis(number > Long.MAX_VALUE / unit ? Long.MAX_VALUE : number * unit);
    }

    /** Returns 0 for an unknown unit. Stored Raft commands are replayed with this table, so it must not change. */
    public static long unitMillis(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m" -> 60_000;
            case "h" -> 3_600_000;
            case "d" -> 86_400_000;
            default -> 0;
        };
    }
}
