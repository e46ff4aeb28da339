package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.NewUser;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg user create}. */
@Command(name = "create", description = "Create a user. Applications can use a token instead of a password.")
final class UserCreate implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    @Mixin
    private final NewPassword password = new NewPassword();

    @Option(names = "--ask-password", description = "prompt for the new password")
    private boolean ask;

    @Option(names = "--super", description = "allow all operations, including managing users and ACLs")
    private boolean superUser;

    UserCreate(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (ask && password.hasFile()) {
            throw new IllegalArgumentException("--ask-password and --new-password-file are mutually exclusive");
        }
        try (var client = cluster.connect("user-create")) {
            NewUser wanted = NewUser.named(user).superUser(superUser);
            if (ask || password.hasFile()) {
                wanted = wanted.password(password.read(cluster.invocation(), user));
            }
            boolean changed = cluster.await(client.access().createUser(wanted));
            output.print(
                    terminal,
                    () -> Json.object("user", user, "changed", changed),
                    () -> "user " + user + (changed ? " created\n" : " already exists with these settings\n"));
        }
        return 0;
    }
}
