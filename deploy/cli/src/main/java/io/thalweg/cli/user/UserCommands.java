package io.thalweg.cli.user;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg user} and {@code thalweg token}. */
public final class UserCommands {
    private UserCommands() {}

    public static CommandLine assembleUser(Terminal terminal) {
        return CommandGroup.of(
                "user",
                "Create, list, change and delete users.",
                new UserCreate(terminal),
                new UserList(terminal),
                new UserPassword(terminal),
                new UserAlter(terminal),
                new UserDisable(terminal),
                new UserEnable(terminal),
                new UserDelete(terminal));
    }

    public static CommandLine assembleToken(Terminal terminal) {
        return CommandGroup.of(
                "token",
                "Create, list and revoke API tokens.",
                new TokenCreate(terminal),
                new TokenList(terminal),
                new TokenRevoke(terminal));
    }
}
