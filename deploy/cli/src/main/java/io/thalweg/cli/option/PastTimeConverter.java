package io.thalweg.cli.option;

import io.thalweg.cli.value.Positions;
import io.thalweg.codec.time.Durations;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads an age such as {@code 2h}, or a time in the past as {@link PositionConverter} does. */
public final class PastTimeConverter implements ITypeConverter<Instant> {
    @Override
    public Instant convert(String text) {
        Duration age = Durations.parse(text, "s");
        if (age != null) {
            // No record is older, and an earlier time could overflow.
            return age.toSeconds() < Instant.now().getEpochSecond()
                    ? Instant.now().minus(age)
                    : Instant.EPOCH;
        }
        Instant time;
        try {
            time = Positions.time(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(
                    "'" + text + "' is not an age such as 2h, or a time such as 2026-11-22T08:00:00Z");
        }
        if (time.isAfter(Instant.now())) {
            throw new TypeConversionException(time + " is in the future; a time without an offset is in UTC");
        }
        return time;
    }
}
