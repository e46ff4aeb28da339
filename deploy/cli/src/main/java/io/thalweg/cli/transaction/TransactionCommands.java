package io.thalweg.cli.transaction;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg transaction}. */
public final class TransactionCommands {
    public static final String DESCRIPTION = "List, describe and abort transactions.";

    private TransactionCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "transaction",
                DESCRIPTION,
                new TransactionList(terminal),
                new TransactionDescribe(terminal),
                new TransactionAbort(terminal));
    }
}
