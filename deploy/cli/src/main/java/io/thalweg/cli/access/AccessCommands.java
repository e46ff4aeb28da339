package io.thalweg.cli.access;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.AccessMode;
import picocli.CommandLine;

/** Assembles {@code thalweg access}. */
public final class AccessCommands {
    private AccessCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "access",
                "Show or change the access mode: open, observe, enforce.",
                new AccessShow(terminal),
                CommandGroup.verb(
                        "observe",
                        "Check every request and record would-be denials, but deny nothing.",
                        new ModeChange(terminal, AccessMode.OBSERVE)),
                CommandGroup.verb(
                        "enforce",
                        "Review who has access and who would lose it, then deny requests that no ACL allows.",
                        new ModeChange(terminal, AccessMode.ENFORCE)),
                CommandGroup.verb(
                        "open",
                        "Disable access checks, except for changes to users, tokens, ACLs, quotas and the mode.",
                        new ModeChange(terminal, AccessMode.OPEN)),
                new SecretCreate(terminal));
    }
}
