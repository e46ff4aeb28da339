package io.thalweg.cli.backup.command;

import io.thalweg.cli.broker.TieringView;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.TierOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TieringState;
import io.thalweg.metadata.model.FeatureLevel;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg backup enable}. */
@Command(
        name = "enable",
        description = "Back up the cluster continuously to the tier's location. With LOCATION, also enable tiering.")
final class BackupEnable implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "LOCATION", arity = "0..1", description = TierOptions.LOCATION)
    private @Nullable String location;

    @Mixin
    private final TierOptions tier = new TierOptions();

    @Option(names = "--wait", description = "return when the backup has everything that was written before")
    private boolean await;

    BackupEnable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (location == null && tier.isGiven()) {
            throw new IllegalArgumentException("--s3-endpoint and --s3-region need a LOCATION");
        }
        try (var client = cluster.connect("backup")) {
            Admin admin = client.admin();
            // Tiering is permanent, so it stays off if the backup is going to be rejected.
            if (location != null
                    && cluster.await(admin.describeFeatures()).finalised() >= FeatureLevel.CONTINUOUS_BACKUP) {
                cluster.await(admin.enableTiering(location, tier.endpoint(location), tier.region(location)))
                        .warnings()
                        .forEach(terminal::note);
            }
            TieringState enabled = cluster.await(admin.enableBackup());
            Instant after = enabled.now();
            TieringState state = TieringView.await(
                    admin,
                    terminal,
                    enabled,
                    now -> !await
                            || !now.backupEnabled()
                            || now.backupTime().filter(after::isBefore).isPresent());
            if (!state.backupEnabled()) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "INVALID_REQUEST",
                        "the continuous backup was disabled meanwhile",
                        "enable it again");
            }
            output.print(terminal, () -> TieringView.json(state), () -> TieringView.backup(state) + "\n");
        }
        return 0;
    }
}
