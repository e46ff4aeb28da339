package io.thalweg.cli.acl;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the name of a role. */
final class RoleConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        if (text.isBlank()) {
            throw new TypeConversionException("the role must not be empty");
        }
        if (text.equals("*")) {
            throw new TypeConversionException("'*' is not a role; to match everyone, specify the user '*'");
        }
        return text;
    }
}
