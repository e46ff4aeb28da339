package io.thalweg.cli.option;

import io.thalweg.codec.time.Durations;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads {@code 500ms}, {@code 5s}, {@code 2m}, {@code 7d}; a bare number is seconds. More than a year counts as a year.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
    /** Nobody waits longer, and sums of it fit into nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(365);

    @Override
    public Duration convert(String text) {
        Duration duration = Durations.parse(text, "s");
        if (duration == null) {
            throw new TypeConversionException("'" + text + "' is not a duration such as 500ms, 5s or 2m");
        }
        if (duration.isZero()) {
            throw new TypeConversionException("the duration must be greater than zero");
        }
        return duration.compareTo(LONGEST) > 0 ? LONGEST : duration;
    }
}
