package io.thalweg.cli.profile;

import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg profile}, {@code login}, {@code logout} and {@code whoami}. */
public final class ProfileCommands {
    private ProfileCommands() {}

    public static CommandLine assemble(Terminal terminal) {
        return CommandGroup.of(
                "profile",
                "Manage connection profiles: brokers, TLS files and credentials.",
                new ProfileCreate(terminal),
                new ProfileList(terminal),
                new ProfileUse(terminal),
                new ProfileDelete(terminal));
    }

    public static CommandLine assembleLogin(Terminal terminal) {
        return new CommandLine(new Login(terminal));
    }

    public static CommandLine assembleLogout(Terminal terminal) {
        return new CommandLine(new Logout(terminal));
    }

    public static CommandLine assembleWhoAmI(Terminal terminal) {
        return new CommandLine(new WhoAmI(terminal));
    }
}
