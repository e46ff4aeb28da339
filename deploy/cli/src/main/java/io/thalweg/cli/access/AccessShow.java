package io.thalweg.cli.access;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.AccessStatus;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg access status}. */
@Command(
        name = "status",
        description = "Show the access mode, the security settings of each"
                + " broker, and the requests that `enforce` would have denied.")
final class AccessShow implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    AccessShow(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("access-status")) {
            AccessStatus status = cluster.await(client.access().status());
            output.print(terminal, () -> AccessView.json(status), () -> AccessView.text(status));
        }
        return 0;
    }
}
