package io.thalweg.cli.topic;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UndoNotes;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.AlteredTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.client.api.admin.undo.Undoable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg topic alter}. */
@Command(
        name = "alter",
        description = "Change the settings of a topic or add partitions."
                + " Returns when all its leaders have applied the change.")
final class TopicAlter implements Callable<Integer> {
    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "NAME", description = "the topic")
    private String name = "";

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "a topic setting, such as retention.ms=7d; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(names = "--reset", paramLabel = "KEY", description = "a setting to reset to its default; may be repeated")
    private List<String> reset = List.of();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "0",
            description = "the new partition count; cannot be less than the current count. A topic that has records"
                    + " with keys needs a multiple of the current count, or key.order=none")
    private int partitions;

    @Option(names = "--dry-run", description = "validate the request without changing anything")
    private boolean dryRun;

    @Option(
            names = "--force",
            description =
                    "apply the change even if it loses or blocks a queue's jobs; below feature level 7, also if it"
                            + " reorders keys")
    private boolean force;

    @Option(
            names = "--yes",
            description =
                    "do not prompt on a terminal before deleting records for good, lowering a tiered topic's retention,"
                            + " or adding partitions to a compacted topic")
    private boolean yes;

    @Option(names = "--now", description = "make a change that deletes records final, and free their space at once")
    private boolean now;

    TopicAlter(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (partitions < 0 || (partitions == 0 && config.isEmpty() && reset.isEmpty())) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Specify a change: --config, --reset, or --partitions with a number above 0.");
        }
        TopicAlteration change = new TopicAlteration(name, config, Set.copyOf(reset), partitions);
        try (var client = cluster.connect("topic-alter")) {
            var notes = new UndoNotes(terminal, output);
            Undoable<AlteredTopic> planned = send(client.admin(), change, true);
            notes.planned(planned.notice());
            if (terminal.inIsTerminal() && terminal.errIsTerminal() && !yes && !dryRun && !output.json()) {
                if (!confirmRetention(client.admin(), planned.value())
                        && planned.notice().isFinal()
                        && !now) {
                    terminal.confirm("The new settings can delete records of " + name + ".", "the change is final");
                }
                confirmGrowth(client.admin(), planned.value());
            }
            Undoable<AlteredTopic> made = dryRun ? planned : send(client.admin(), change, false);
            AlteredTopic altered = made.value();
            notes.made(made.notice());
            if (!output.json()) {
                altered.warnings().forEach(terminal::note);
            }
            output.print(terminal, () -> notes.addTo(json(name, altered, dryRun)), () -> text(name, altered, dryRun));
            notes.print();
        }
        return 0;
    }

    /** Returns whether it has asked. */
    private boolean confirmRetention(Admin admin, AlteredTopic planned) {
        if (Stream.concat(config.keySet().stream(), reset.stream()).noneMatch(RetentionCheck::isRetention)) {
            return false;
        }
        long bytes = cluster.await(admin.describeTiers(name)).values().stream()
                .mapToLong(PartitionTiers::remoteBytes)
                .sum();
        if (bytes == 0) {
            return false;
        }
        List<String> lowered =
                RetentionCheck.lowered(cluster.await(admin.describeTopic(name)).config(), planned.config());
        if (!lowered.isEmpty()) {
            terminal.confirm(
                    "A lower " + lowered.get(0) + " also deletes records of " + name + " in the bucket, which has "
                            + Amount.bytes(bytes) + " of them. To free only the disks, set local." + lowered.get(0)
                            + " instead.",
                    "a lower retention deletes tiered records");
        }
        return !lowered.isEmpty();
    }

    private void confirmGrowth(Admin admin, AlteredTopic planned) {
        if (partitions == 0
                || partitions
                        <= cluster.await(admin.describeTopic(name)).partitions().size()) {
            return;
        }
        if (planned.config().getOrDefault("cleanup.policy", "").contains("compact")
                && !"true".equals(planned.config().get("key.index"))) {
            terminal.confirm(
                    "Topic " + name + " is compacted. With more partitions, the old value of each moved key stays in"
                            + " its old partition, where no newer record or tombstone of that key removes it."
                            + " Partitions cannot be removed.",
                    "more partitions strand the old values of moved keys");
        }
    }

    private Undoable<AlteredTopic> send(Admin admin, TopicAlteration change, boolean validateOnly) {
        return cluster.await(admin.undo().alterTopic(change, UndoNotes.options(force, now, validateOnly)));
    }

    static Map<String, @Nullable Object> json(String name, AlteredTopic altered, boolean dryRun) {
        return Json.object(
                "name",
                name,
                "topicId",
                altered.topicId().toString(),
                "partitions",
                altered.partitions(),
                "config",
                new TreeMap<>(altered.config()),
                "warnings",
                altered.warnings(),
                "changed",
                altered.changed() && !dryRun);
    }

    static String text(String name, AlteredTopic altered, boolean dryRun) {
        String outcome = altered.changed() ? (dryRun ? "would be altered" : "altered") : "is unchanged";
        String config = new TreeMap<>(altered.config())
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(" "));
        return "topic %s %s: %s%s\n"
                .formatted(
                        name,
                        outcome,
                        Amount.of(altered.partitions(), "partition"),
                        config.isEmpty() ? "" : ", " + config);
    }
}
