package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.NewUser;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg user disable}. */
@Command(name = "disable", description = "Block a user for all credential types, and close its streams.")
final class UserDisable implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "USER",
            converter = UserConverter.class,
            description = "the user name; may be a user known only from certificates or JWTs")
    private String user = "";

    UserDisable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("user-disable")) {
            boolean changed = disable(client.access());
            output.print(
                    terminal,
                    () -> Json.object("user", user, "changed", changed),
                    () -> "user " + user + " is disabled\n");
        }
        return 0;
    }

    private boolean disable(AccessAdmin access) {
        try {
            return cluster.await(access.setDisabled(user, true));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.USER_NOT_FOUND) {
                throw e;
            }
            terminal.note(
                    user + " was not registered, which is normal for certificate and JWT users; check the spelling");
            return cluster.await(access.createUser(NewUser.named(user).disabled(true)));
        }
    }
}
