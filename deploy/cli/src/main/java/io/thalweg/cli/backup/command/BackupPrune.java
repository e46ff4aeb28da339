package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.Omissions;
import io.thalweg.cli.backup.Pruning;
import io.thalweg.cli.backup.store.StoreOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg backup prune}. */
@Command(name = "prune", description = "Remove old backups and the files of interrupted backups.")
final class BackupPrune implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Option(names = "--keep", paramLabel = "N", description = "keep the newest N backups; the newest is always kept")
    private @Nullable Integer keep;

    @Option(names = "--keep-days", paramLabel = "N", description = "also keep all backups from the last N days")
    private @Nullable Integer days;

    @Option(
            names = "--forget-topic",
            paramLabel = "TOPIC",
            split = ",",
            description = "also remove the last copy of this deleted, recreated or omitted topic; '*' for all"
                    + " (default: keep it for 90 days)")
    private List<String> forgotten = new ArrayList<>();

    @Option(names = "--dry-run", description = "show what would be removed without removing it")
    private boolean dryRun;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupPrune(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var backups = new Backups(store.open());
        if (Stream.of(keep, days).filter(Objects::nonNull).min(Integer::compare).orElse(0) < 1) {
            throw new IllegalArgumentException("specify --keep or --keep-days with a value of at least 1");
        }
        Pruning pruning = Pruning.plan(
                backups,
                keep == null ? 1 : keep,
                days == null ? Instant.MAX : Instant.now().minus(Duration.ofDays(days)),
                topic -> forgotten.contains(topic) || forgotten.contains("*"),
                Instant.now());
        Omissions.ofPruning(pruning).forEach(terminal::note);
        if (!dryRun) {
            pruning.apply(backups);
        }
        output.print(
                terminal,
                () -> Json.object(
                        "applied",
                        !dryRun,
                        "removed",
                        pruning.removed(),
                        "kept",
                        pruning.kept(),
                        "bytes",
                        pruning.bytes()),
                () -> text(pruning));
        return 0;
    }

    private String text(Pruning pruning) {
        var text = new StringBuilder();
        pruning.removed()
                .forEach(id -> text.append(dryRun ? "would remove " : "removed ")
                        .append(id)
                        .append('\n'));
        return text.toString() + pruning.kept().size() + " kept, " + Amount.bytes(pruning.bytes())
                + (dryRun ? " would be freed\n" : " freed\n");
    }
}
