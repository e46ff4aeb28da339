package io.thalweg.cli.quota;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg quota}. */
public final class QuotaCommands {
    private QuotaCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "quota",
                "Manage byte rate and connection quotas of users.",
                new QuotaSet(terminal),
                new QuotaList(terminal),
                new QuotaDelete(terminal));
    }
}
