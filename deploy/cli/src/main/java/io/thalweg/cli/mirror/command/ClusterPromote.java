package io.thalweg.cli.mirror.command;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Numbering;
import io.thalweg.cli.copy.command.NumberingOptions;
import io.thalweg.cli.mirror.staging.Failover;
import io.thalweg.cli.mirror.staging.PromotedNumbers;
import io.thalweg.cli.mirror.staging.Promotion;
import io.thalweg.cli.mirror.staging.StoredCut;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg cluster promote}. */
@Command(name = "promote", description = "End a standby at its last complete cut, and lock out its mirrors.")
public final class ClusterPromote implements Callable<Integer> {
    private final Terminal terminal;

    @Option(
            names = "--force",
            description = "promote even if topics have no complete cut, or a part of the cut cannot be applied")
    private boolean force;

    @Option(names = "--undo", description = "let mirrors write again; the topics that they copy must be deleted first")
    private boolean undo;

    @Mixin
    private final NumberingOptions numberingOptions = new NumberingOptions();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    public ClusterPromote(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (undo && force) {
            throw new IllegalArgumentException("specify either --undo or --force");
        }
        Numbering numbering = numberingOptions.numbering(undo);
        try (var client = cluster.connect("promote");
                var report = new CopyReport(terminal::note, false)) {
            var failover = new Failover(client, report, force);
            if (undo) {
                failover.undo();
                output.print(
                        terminal,
                        () -> Json.object("promoted", false),
                        () -> Table.of("PROMOTED").row("no").text());
            } else {
                List<StoredCut> cuts = failover.promote(numbering);
                terminal.note(numbering.describe(PromotedNumbers.PLANNED));
                print(cuts, numbering, report);
            }
        }
        return 0;
    }

    private void print(List<StoredCut> all, Numbering numbering, CopyReport report) {
        Optional<String> incomplete = Promotion.incompleteness(all);
        incomplete.ifPresent(
                cause -> report.note(cause + ", so records, offsets and parts of transactions may be missing"));
        List<StoredCut> cuts = all.stream()
                .filter(cut -> cut.state() != StoredCut.State.ANNOUNCED)
                .sorted(Comparator.comparingLong(StoredCut::timeMillis))
                .toList();
        // The cut of a deleted topic says nothing about what the failover loses.
        List<StoredCut> live = cuts.stream().filter(cut -> !cut.isRetired()).toList();
        List<Object> behind = reportBehind(cuts);
        long now = System.currentTimeMillis();
        Predicate<StoredCut> whole = cut -> cut.whole() && cut.topics().stream().noneMatch(report::isIncomplete);
        var table = Table.of("PROMOTED AT CUT", "AGE", "TOPICS", "GROUPS", "WHOLE TRANSACTIONS");
        cuts.forEach(cut -> table.row(
                Words.time(Instant.ofEpochMilli(cut.timeMillis())),
                Amount.duration(Duration.ofMillis(Math.max(0, now - cut.timeMillis()))),
                cut.topics().size(),
                cut.positions().size(),
                Words.yesOrNo(whole.test(cut))));
        Instant oldest = (live.isEmpty() ? cuts : live)
                .stream()
                        .findFirst()
                        .map(cut -> Instant.ofEpochMilli(cut.timeMillis()))
                        .orElse(null);
        output.print(
                terminal,
                () -> Json.object(
                        "promoted",
                        true,
                        "cutTime",
                        Words.time(oldest),
                        "cutAgeMillis",
                        oldest == null ? null : Math.max(0, now - oldest.toEpochMilli()),
                        "wholeTransactions",
                        incomplete.isEmpty() && cuts.stream().allMatch(whole),
                        "topics",
                        cuts.stream().mapToInt(cut -> cut.topics().size()).sum(),
                        "groups",
                        cuts.stream().mapToInt(cut -> cut.positions().size()).sum(),
                        "behind",
                        behind,
                        "offsets",
                        numbering.outcome(),
                        "notCopied",
                        report.entries()),
                table::text);
    }

    /** Names the topics that end before the newest of these sorted cuts, and returns them as JSON. */
    private List<Object> reportBehind(List<StoredCut> cuts) {
        List<Object> behind = new ArrayList<>();
        for (StoredCut cut : cuts) {
            if (cut.isRetired() || !cut.id().equals(cuts.get(cuts.size() - 1).id())) {
                String time = Words.time(Instant.ofEpochMilli(cut.timeMillis()));
                cut.topics()
                        .forEach(topic -> behind.add(
                                Json.object("topic", topic, "cutTime", time, "deletedInSource", cut.isRetired())));
                terminal.note("these topics and their offsets are at the earlier cut of " + time + ", because "
                        + (cut.isRetired()
                                ? "the source deleted them, or created them again"
                                : "they stayed behind, or have another mirror")
                        + "; a transaction is whole only within the topics of one cut: "
                        + String.join(", ", cut.topics()));
            }
        }
        return behind;
    }
}
