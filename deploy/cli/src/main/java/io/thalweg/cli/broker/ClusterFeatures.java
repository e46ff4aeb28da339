package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.FeatureLevels;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg cluster features}. */
@Command(
        name = "features",
        description = "Show the feature level of the cluster, or" + " finalise a higher level after a rolling upgrade.")
final class ClusterFeatures implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = {"--finalise", "--finalize"},
            paramLabel = "LEVEL",
            description = "switch to this level permanently; brokers that do not support it can no longer join")
    private @Nullable Integer level;

    ClusterFeatures(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Integer wanted = level;
        try (var client = cluster.connect("cluster-features")) {
            FeatureLevels before = cluster.await(client.admin().describeFeatures());
            FeatureLevels levels =
                    wanted == null ? before : cluster.await(client.admin().finaliseFeatureLevel(wanted));
            output.print(terminal, () -> json(before.finalised(), levels), () -> text(before.finalised(), levels));
        }
        return 0;
    }

    static Object json(int previous, FeatureLevels levels) {
        return Json.object(
                "finalised",
                levels.finalised(),
                "highest",
                levels.highest(),
                "brokers",
                levels.supported().entrySet().stream()
                        .map(broker -> Json.object("broker", broker.getKey(), "level", broker.getValue()))
                        .toList(),
                "changes",
                changesJson(previous, levels.finalised()),
                "pendingChanges",
                changesJson(levels.finalised(), levels.highest()));
    }

    private static List<?> changesJson(int from, int to) {
        return LevelChange.levelsBetween(from, to).stream()
                .flatMap(level -> LevelChange.of(level).stream()
                        .map(change -> Json.object(
                                "level",
                                level,
                                "name",
                                change.name(),
                                "before",
                                change.before(),
                                "after",
                                change.after(),
                                "note",
                                change.note())))
                .toList();
    }

    private static String changesText(String verb, int from, int to) {
        StringBuilder text = new StringBuilder();
        for (int level : LevelChange.levelsBetween(from, to)) {
            List<LevelChange> changes = LevelChange.of(level);
            text.append("\nlevel " + level + " " + verb + (changes.isEmpty() ? " no defaults or limits" : ":"));
            for (LevelChange change : changes) {
                text.append("\n  " + change.name() + ": " + change.before() + " -> " + change.after());
                text.append("\n    " + change.note());
            }
        }
        return text.toString();
    }

    static String text(int previous, FeatureLevels levels) {
        Table table = Table.of("BROKER", "SUPPORTS");
        levels.supported().forEach((broker, level) -> table.row(broker, level));
        String next = levels.highest() > levels.finalised()
                ? "\nall brokers support " + levels.highest() + ": run `thalweg cluster features --finalise "
                        + levels.highest() + "` once you are sure that you will not downgrade"
                : "";
        return "feature level " + levels.finalised() + next + changesText("changed", previous, levels.finalised())
                + changesText("will change", levels.finalised(), levels.highest()) + "\n" + table.text();
    }
}
