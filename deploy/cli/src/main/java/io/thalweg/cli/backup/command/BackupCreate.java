package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.ClusterBackup;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.store.StoreOptions;
import io.thalweg.cli.copy.command.TopicOptions;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg backup create}. */
@Command(name = "create", description = "Create an incremental backup of a running cluster.")
final class BackupCreate implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Option(names = "--full", description = "copy all data instead of reusing earlier backups")
    private boolean full;

    @Option(names = "--without-access", description = "exclude users, tokens, ACLs and quotas")
    private boolean withoutAccess;

    @Option(
            names = "--without-tiered",
            description = "exclude the records that tiering has uploaded; STORE must be the tier's location")
    private boolean withoutTiered;

    @Option(names = "--only-visible", description = "omit the topics and groups that the user may not describe")
    private boolean onlyVisible;

    @Mixin
    private final TopicOptions topics = new TopicOptions();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupCreate(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        var backups = new Backups(store.open());
        try (var client = cluster.connect("backup")) {
            var backup = new ClusterBackup(client, backups, terminal);
            if (withoutTiered) {
                backup.omitTiered();
            }
            Manifest made = backup.run(topics.choice(onlyVisible), !withoutAccess, full);
            BackupView.print(terminal, output, made, "finished");
        }
        return 0;
    }
}
