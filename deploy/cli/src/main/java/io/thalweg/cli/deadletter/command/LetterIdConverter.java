package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads {@code PARTITION:OFFSET}. */
final class LetterIdConverter implements ITypeConverter<LetterId> {
    private static final Pattern ID = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    @Override
    public LetterId convert(String text) {
        Matcher id = ID.matcher(text);
        if (!id.matches()) {
            throw new TypeConversionException(
                    "'" + text + "' is not a dead letter ID; expected PARTITION:OFFSET, such as 0:17");
        }
        return new LetterId(Integer.parseInt(id.group(1)), Long.parseLong(id.group(2)));
    }
}
