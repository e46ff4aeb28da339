package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.secret.TokenText;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.nio.file.Files;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg logout}. */
@Command(name = "logout", description = "Revoke and delete the token that login saved.")
final class Logout implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    Logout(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ProfileFile profile = cluster.connection().source();
        if (profile == null || !cluster.connection().usesLoginToken()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "NOT_LOGGED_IN",
                    "the credential in use is not a token from `thalweg login`",
                    "select the profile with --profile, or revoke other tokens with `thalweg token revoke`");
        }
        String id = Files.notExists(profile.loginToken()) ? null : TokenText.id(SecretText.read(profile.loginToken()));
        if (id != null) {
            revoke(id);
        }
        new SavedLogin(profile.loginToken()).revoke(terminal::note);
        profile.write(Connection.of(profile).withoutCredential().profile());
        profile.deleteLogin();
        output.print(
                terminal,
                () -> Json.object("profile", profile.name(), "tokenId", id),
                () -> "logged out of profile " + profile.name() + "\n");
        return 0;
    }

    private void revoke(String id) {
        try (var client = cluster.connect("logout")) {
            cluster.await(client.access().revokeToken(id));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.UNAUTHENTICATED) {
                throw e;
            }
            terminal.note("token " + id + " was not revoked: it is no longer valid, or its user is disabled");
        }
    }
}
