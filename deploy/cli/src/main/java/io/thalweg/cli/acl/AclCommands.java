package io.thalweg.cli.acl;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.rule.Permission;
import picocli.CommandLine;

/** Assembles {@code thalweg acl}. */
public final class AclCommands {
    private AclCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "acl",
                "Manage and test access control lists (ACLs).",
                CommandGroup.verb("allow", "Add ACLs that allow operations.", new AclAdd(terminal, Permission.ALLOW)),
                CommandGroup.verb(
                        "deny",
                        "Add ACLs that deny operations; deny takes precedence over allow.",
                        new AclAdd(terminal, Permission.DENY)),
                new AclRemove(terminal),
                new AclList(terminal),
                new AclDecision(terminal));
    }
}
