package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.RestoreSource;
import io.thalweg.cli.backup.SourceFinder;
import io.thalweg.cli.backup.Verification;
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
@Command(name = "verify", description = "Verify every byte of a backup, a cut or a tier. Does not need a cluster.")
final class BackupVerify implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Option(names = "--id", paramLabel = "ID", description = "the ID of a backup or a cut (default: the newest)")
    private @Nullable String id;

    @Option(
            names = "--tier",
            paramLabel = "ID",
            description = "the tier ID, if several clusters have tiered to the store")
    private @Nullable String tier;

    @Option(names = "--quick", description = "only check in listings that all objects exist")
    private boolean quick;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupVerify(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var backups = new Backups(store.open(), store.environment());
        RestoreSource source = new SourceFinder(backups, tier, topic -> true, terminal::note).find(id, null);
        Manifest manifest = source.manifest();
        source.omissions(topic -> true).forEach(terminal::note);
        try (Progress progress = terminal.progress("verify", source.bytes(manifest))) {
            new Verification(source, quick, progress::to).run();
        }
        CutCoverage coverage = source.isCut() ? CutCoverage.of(source) : CutCoverage.COMPLETE;
        BackupView.print(terminal, output, manifest, quick ? "present" : "verified", source.bytes(manifest), coverage);
        return 0;
    }
}
