package io.thalweg.cli.queue;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg queue}. */
public final class QueueCommands {
    public static final String DESCRIPTION = "List, describe, configure, reset and delete work queues.";

    private QueueCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "queue",
                DESCRIPTION,
                new QueueList(terminal),
                new QueueDescribe(terminal),
                new QueueScheduled(terminal),
                new QueueCancel(terminal),
                new QueueAlter(terminal),
                new QueueReset(terminal),
                new QueueDelete(terminal));
    }
}
