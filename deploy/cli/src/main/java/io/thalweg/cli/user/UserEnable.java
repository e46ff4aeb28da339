package io.thalweg.cli.user;

import io.thalweg.cli.grantee.DisabledUsers;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg user enable}. */
@Command(name = "enable", description = "Enable a disabled user with its existing credentials.")
final class UserEnable implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    UserEnable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("user-enable")) {
            boolean changed = cluster.await(client.access().setDisabled(user, false));
            output.print(
                    terminal,
                    () -> Json.object("user", user, "changed", changed),
                    () -> "user " + user + " is enabled\n");
            DisabledUsers.blocking(cluster.await(client.access().listUsers()), user)
                    .forEach(other -> terminal.note(
                            user + " stays blocked until you also enable " + other + ", which names the same person"));
        }
        return 0;
    }
}
