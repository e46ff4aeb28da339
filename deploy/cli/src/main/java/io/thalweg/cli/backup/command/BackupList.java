package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.RestoreSource;
import io.thalweg.cli.backup.SourceFinder;
import io.thalweg.cli.backup.Verification;
import io.thalweg.cli.backup.store.StoreOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg backup list}. */
@Command(name = "list", description = "List the finished backups of a store, oldest first, and its newest cut.")
final class BackupList implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var backups = new Backups(store.open());
        Map<String, Optional<RestoreSource>> cuts = new LinkedHashMap<>();
        boolean hasTiers = new SourceFinder(backups, null, topic -> false, terminal::note).describeTiers(cuts::put);
        List<String> ids = hasTiers ? backups.ids() : backups.someIds();
        Backups.Inventory inventory = backups.inventory();
        var view = new BackupView();
        for (String id : ids) {
            backups.readable(id)
                    .ifPresentOrElse(
                            manifest -> view.add(manifest, inventory.hasAll(manifest) ? "finished" : "damaged"),
                            () -> view.addUnreadable(id));
        }
        cuts.forEach((id, readable) -> readable.ifPresentOrElse(cut -> add(view, cut), () -> view.addUnreadable(id)));
        view.printAll(terminal, output);
        return 0;
    }

    private void add(BackupView view, RestoreSource cut) {
        CutCoverage coverage = CutCoverage.of(cut);
        coverage.describe(cut.manifest(), (topic, note) -> terminal.note(note));
        String state = coverage.isPartial() ? "partial" : "continuous";
        view.add(cut.manifest(), Verification.hasPacks(cut) ? state : "damaged", cut.bytes(cut.manifest()), coverage);
    }
}
