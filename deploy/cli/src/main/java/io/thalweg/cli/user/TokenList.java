package io.thalweg.cli.user;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.TokenDescription;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg token list}. */
@Command(name = "list", description = "List API tokens, without their secrets.")
final class TokenList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "USER",
            arity = "0..1",
            converter = UserConverter.class,
            description = "list only the tokens of this user (default: all that are visible to you)")
    private @Nullable String user;

    TokenList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("token-list")) {
            List<TokenDescription> tokens = cluster.await(
                    user == null
                            ? client.access().listTokens()
                            : client.access().listTokens(user));
            output.print(terminal, () -> UserView.tokensJson(tokens), () -> UserView.tokensTable(tokens));
        }
        return 0;
    }
}
