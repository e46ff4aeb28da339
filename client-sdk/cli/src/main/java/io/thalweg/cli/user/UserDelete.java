package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg user delete}. */
@Command(name = "delete", description = "Delete a user and its tokens, quota and allow ACLs.")
final class UserDelete implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    UserDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("user-delete")) {
            if (!cluster.await(client.access().deleteUser(user))) {
                throw ThalwegException.of(ErrorReason.USER_NOT_FOUND, "user " + user + " does not exist");
            }
        }
        output.print(terminal, () -> Json.object("user", user, "deleted", true), () -> "user " + user + " deleted\n");
        terminal.note(
                "a certificate or JWT with this name is still" + " accepted; use `thalweg user disable` to block it");
        return 0;
    }
}
