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

/** {@code thalweg user alter}. */
@Command(name = "alter", description = "Grant or revoke super user status.")
final class UserAlter implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    @Option(names = "--super", description = "allow all operations, including managing users and ACLs")
    private boolean superUser;

    @Option(names = "--no-super", description = "allow only the operations that ACLs permit")
    private boolean ordinary;

    UserAlter(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (superUser == ordinary) {
            throw new IllegalArgumentException("specify either --super or --no-super");
        }
        try (var client = cluster.connect("user-alter")) {
            boolean changed = cluster.await(client.access().setSuperUser(user, superUser));
            output.print(
                    terminal,
                    () -> Json.object("user", user, "changed", changed),
                    () -> "user " + user + (superUser ? " is a super user\n" : " is an ordinary user\n"));
        }
        return 0;
    }
}
