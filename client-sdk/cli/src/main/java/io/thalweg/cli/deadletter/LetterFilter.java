package io.thalweg.cli.deadletter;

import io.thalweg.client.api.listener.DeadLetter;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that narrow the dead letters of a command. */
final class LetterFilter {
    @Option(names = "--group", paramLabel = "GROUP", description = "select only dead letters from this group")
    private @Nullable String group;

    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description = "select only dead letters whose exception or cause contains this text")
    private String error = "";

    boolean accepts(DeadLetter letter) {
        return (group == null || group.equals(letter.group()))
                && ((letter.exception() + ": " + letter.message()).contains(error)
                        || letter.cause().contains(error));
    }
}
