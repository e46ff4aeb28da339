package io.thalweg.cli.option;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of a user, with or without Kafka's {@code User:} before it. */
public final class UserConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        String name = text.replaceFirst("^User:", "");
        // To the cluster an empty name may mean all users, or the caller; here it is a variable that was not set.
        if (name.isBlank()) {
            throw new TypeConversionException("the user name must not be empty");
        }
        return name;
    }
}
