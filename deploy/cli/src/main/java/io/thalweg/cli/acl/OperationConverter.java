package io.thalweg.cli.acl;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.Operation;
import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads {@code alter-configs}, and Kafka's {@code AlterConfigs} and {@code ALTER_CONFIGS}. */
public final class OperationConverter implements ITypeConverter<Operation> {
    @Override
    public Operation convert(String text) {
        for (Operation operation : Operation.values()) {
            if (operation.name().replace("_", "").equalsIgnoreCase(text.replaceAll("[-_]", ""))) {
                return operation;
            }
        }
        throw new TypeConversionException("'" + text + "' is not one of "
                + Arrays.stream(Operation.values()).map(Words::of).collect(Collectors.joining(", ")));
    }
}
