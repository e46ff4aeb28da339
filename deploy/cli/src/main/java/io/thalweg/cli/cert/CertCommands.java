package io.thalweg.cli.cert;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg cert}. */
public final class CertCommands {
    private CertCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of("cert", "Create and check certificates.", new CertCheck(terminal))
                .addSubcommand(CommandGroup.of(
                        "create",
                        "Create a CA, or a certificate signed by it.",
                        new CreateAuthority(terminal),
                        new CreateBroker(terminal),
                        new CreateClient(terminal)));
    }
}
