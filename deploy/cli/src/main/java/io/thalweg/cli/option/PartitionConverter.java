package io.thalweg.cli.option;

import io.thalweg.client.api.producer.ProducerRecord;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the number of a partition, or {@code any} for the one that the key chooses. */
public final class PartitionConverter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
        if (text.equalsIgnoreCase("any")) {
            return ProducerRecord.ANY_PARTITION;
        }
        try {
            return Integer.valueOf(text);
        } catch (NumberFormatException e) {
            throw new TypeConversionException("'" + text + "' is not a partition number or 'any'");
        }
    }
}
