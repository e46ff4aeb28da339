package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterFilter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that narrow the dead letters of a command. */
final class FilterOptions {
    @Option(names = "--group", paramLabel = "GROUP", description = "select only dead letters from this group")
    private @Nullable String group;

    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description = "select only dead letters whose exception or cause contains this text")
    private String error = "";

    LetterFilter filter() {
        return new LetterFilter(group, error);
    }
}
