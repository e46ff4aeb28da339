package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.secret.TokenText;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg token revoke}. */
@Command(name = "revoke", description = "Revoke an API token and close the streams that use it.")
final class TokenRevoke implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "ID",
            description = "the token ID, as shown by `token list`; the middle part of twt_ID_SECRET")
    private String given = "";

    TokenRevoke(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        // Who pastes a whole token that has leaked needs it gone, not an error.
        String id = Objects.requireNonNullElse(TokenText.id(given), given);
        if (!id.matches("[0-9a-f]{16}")) {
            throw new IllegalArgumentException("a token ID has 16 characters, 0-9 and a-f");
        }
        try (var client = cluster.connect("token-revoke")) {
            if (!cluster.await(client.access().revokeToken(id))) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "TOKEN_NOT_FOUND",
                        "token " + id + " does not exist or is not visible to you",
                        "run `thalweg token list` to see the tokens");
            }
        }
        output.print(terminal, () -> Json.object("id", id, "revoked", true), () -> "token " + id + " revoked\n");
        return 0;
    }
}
