package io.thalweg.cli.record;

import io.thalweg.client.api.producer.Keyless;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the value of {@code --keyless}. */
final class KeylessConverter implements ITypeConverter<Keyless> {
    @Override
    public Keyless convert(String text) {
        try {
            return Keyless.valueOf(text.toUpperCase(Locale.ROOT).replace('-', '_'));
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException("'" + text + "' is not adaptive, round-robin or sticky");
        }
    }
}
