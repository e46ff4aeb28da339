package io.thalweg.cli.backup.command;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg backup}. */
public final class BackupCommands {

    public static final String DESCRIPTION = "Back up a running cluster to a directory or S3, and restore it.";

    private BackupCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "backup",
                DESCRIPTION,
                new BackupEnable(terminal),
                new BackupDisable(terminal),
                new BackupCreate(terminal),
                new BackupList(terminal),
                new BackupVerify(terminal),
                new BackupPrune(terminal),
                new BackupRestore(terminal),
                new BackupRelease(terminal));
    }
}
