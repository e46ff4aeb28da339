package io.thalweg.cli.backup.command;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.TieringView;
import io.thalweg.client.api.admin.TieringState;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg backup disable}. */
@Command(
        name = "disable",
        description =
                "Stop the continuous backup. Its objects are deleted after tier.deletion.delay. Tiering stays on.")
final class BackupDisable implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupDisable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("backup")) {
            TieringState state = cluster.await(client.admin().disableBackup());
            output.print(terminal, () -> TieringView.json(state), () -> TieringView.backup(state) + "\n");
        }
        return 0;
    }
}
