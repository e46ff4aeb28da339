package io.thalweg.cli.user;

import io.thalweg.cli.grantee.DisabledUsers;
import io.thalweg.cli.grantee.SsoPrefix;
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
import picocli.CommandLine.Option;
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

    @Option(names = "--force", description = "also delete a disabled user, which unblocks its certificates and JWTs")
    private boolean force;

    UserDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        boolean lacksPrefix;
        try (var client = cluster.connect("user-delete")) {
            lacksPrefix = SsoPrefix.of(client).isMissing(user);
            if (!force) {
                DisabledUsers.checkDeletionUnlessLocal(client.access(), user, lacksPrefix);
            }
            if (!cluster.await(client.access().deleteUser(user))) {
                throw ThalwegException.of(ErrorReason.USER_NOT_FOUND, "user " + user + " does not exist");
            }
        }
        output.print(terminal, () -> Json.object("user", user, "deleted", true), () -> "user " + user + " deleted\n");
        terminal.note(
                "a certificate or JWT with this name is still" + " accepted; use `thalweg user disable` to block it");
        if (lacksPrefix) {
            terminal.note("a person who logs in with single sign-on is not affected; to block one, run"
                    + " `thalweg user disable " + SsoPrefix.addTo(user) + "`");
        }
        return 0;
    }
}
