package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg dead-letter}. */
public final class DeadLetterCommands {
    public static final String DESCRIPTION =
            "List, show, redeliver and discard records that listeners failed to process.";

    private DeadLetterCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "dead-letter",
                DESCRIPTION,
                new DeadLetterList(terminal),
                new DeadLetterShow(terminal),
                new DeadLetterResolve.Redeliver(terminal),
                new DeadLetterResolve.Discard(terminal));
    }
}
