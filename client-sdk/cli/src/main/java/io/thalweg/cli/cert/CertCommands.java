package io.thalweg.cli.cert;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg cert}. */
public final class CertCommands {
    private CertCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of("cert", "Make and check certificates.", new CertCheck(terminal))
                .addSubcommand(CommandGroup.of(
                        "create",
                        "Make a CA, and certificates that it signs.",
                        new CreateAuthority(terminal),
                        new CreateBroker(terminal),
                        new CreateClient(terminal)));
    }
}
