package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.store.StoreOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Terminal;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg backup verify}. */
@Command(name = "verify", description = "Verify every byte of a backup. Does not need a cluster.")
final class BackupVerify implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Option(names = "--id", paramLabel = "ID", description = "the backup ID (default: the newest)")
    private @Nullable String id;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupVerify(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var backups = new Backups(store.open());
        Manifest manifest = backups.manifest(id);
        try (Progress progress = terminal.progress("verify", manifest.bytes())) {
            backups.verify(manifest, progress::to);
        }
        BackupView.print(terminal, output, manifest, "verified");
        return 0;
    }
}
