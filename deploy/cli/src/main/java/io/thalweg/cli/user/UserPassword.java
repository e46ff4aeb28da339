package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg user password}. */
@Command(
        name = "password",
        description = "Set the password of a user, and end its logins. Prompts unless a file is specified."
                + " Tokens from `token create` remain valid.")
final class UserPassword implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    @Mixin
    private final NewPassword password = new NewPassword();

    @Option(names = "--remove", description = "remove the password")
    private boolean remove;

    UserPassword(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (remove && password.hasFile()) {
            throw new IllegalArgumentException("--remove and --new-password-file are mutually exclusive");
        }
        try (var client = cluster.connect("user-password")) {
            boolean changed = cluster.await(
                    remove
                            ? client.access().removePassword(user)
                            : client.access().setPassword(user, password.read(cluster.invocation(), user)));
            output.print(
                    terminal,
                    () -> Json.object("user", user, "changed", changed),
                    () -> "user " + user + (remove ? " has no password\n" : " has a new password\n"));
        }
        return 0;
    }
}
