package io.thalweg.cli.option;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads {@code 500ms}, {@code 5s}, {@code 2m}, {@code 1h}; a bare number is seconds. More than a year counts as a year.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern FORM = Pattern.compile("(\\d+)(ms|s|m|h)?");
    /** Nobody waits longer, and sums of it fit into nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(365);
    /** More digits are longer than that in every unit. */
    private static final int MOST_DIGITS = 15;

    @Override
    public Duration convert(String text) {
        Matcher matcher = FORM.matcher(text);
        if (!matcher.matches()) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s or 2m");
        }
        String digits = matcher.group(1).replaceFirst("^0+(?=.)", "");
        long number = digits.length() > MOST_DIGITS ? Long.MAX_VALUE / 1_000_000 : Long.parseLong(digits);
        String unit = matcher.group(2) == null ? "s" : matcher.group(2);
        Duration duration = switch (unit) {
            case "ms" -> Duration.ofMillis(number);
            case "m" -> Duration.ofMinutes(number);
            case "h" -> Duration.ofHours(number);
            default -> Duration.ofSeconds(number);
        };
        if (duration.isZero()) {
            throw new TypeConversionException("the duration must be greater than zero");
        }
        return duration.compareTo(LONGEST) > 0 ? LONGEST : duration;
    }
}
