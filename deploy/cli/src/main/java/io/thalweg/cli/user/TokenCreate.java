package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.NewToken;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg token create}. */
@Command(
        name = "create",
        description = "Create an API token. It is shown only once, because the cluster stores only its hash.")
final class TokenCreate implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "the user who owns the token")
    private String user = "";

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "token lifetime, such as 12h or 90d (default: until revoked)")
    private @Nullable Duration lifetime;

    @Option(names = "--description", paramLabel = "TEXT", description = "a description of the token")
    private String description = "";

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "write the token to this file, with mode 0600 (default: -, standard output)")
    private String file = "-";

    @Option(names = "--replace", description = "overwrite an existing file; the token it contained remains valid")
    private boolean replace;

    TokenCreate(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Path target = file.equals("-") ? null : Path.of(file);
        if (target != null && !replace) {
            FileFailure.requireAbsent(target, "choose another file, or use --replace");
        }
        try (var client = cluster.connect("token-create")) {
            CreatedToken token = cluster.await(client.access()
                    .createToken(NewToken.of(user).lifetime(lifetime).description(description)));
            try {
                handOver(token, target);
            } catch (CommandFailure e) {
                // Nobody has it, and it would count against the user's tokens for good.
                cluster.await(client.access().revokeToken(token.id()));
                throw e;
            }
        }
        return 0;
    }

    private void handOver(CreatedToken token, @Nullable Path target) {
        var json = Json.object("id", token.id(), "user", user, "expires", Words.time(token.expires()));
        String summary = "token " + token.id() + " of " + user + " (expires " + Words.expiry(token.expires()) + ")";
        if (target != null) {
            PrivateFiles.write(target, token.token() + "\n");
            json.put("file", file);
            output.print(terminal, () -> json, () -> summary + " is in " + file + "\n");
            return;
        }
        json.put("token", token.token());
        output.print(terminal, () -> json, () -> token.token() + "\n");
        if (terminal.data().failure() != null) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "OUTPUT_FAILED",
                    "the token could not be printed, and was revoked",
                    "check the output destination, or use --file");
        }
        if (!output.json()) {
            terminal.note(summary + " cannot be shown again");
        }
    }
}
