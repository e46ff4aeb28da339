package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.ExpiredRecords;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.command.TopicOptions;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.TopicConfig;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg backup release}. */
@Command(
        name = "release",
        description = "Give restored topics their retention back. It then deletes the records that have expired.")
final class BackupRelease implements Callable<Integer> {

    private final Terminal terminal;

    @Option(names = "--dry-run", description = "only show the topics whose retention is on hold")
    private boolean dryRun;

    @Mixin
    private final TopicOptions topics = new TopicOptions();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    BackupRelease(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("backup");
                var report = new CopyReport(terminal::note, false)) {
            List<TopicShape> selected = new SourceCluster(client).topics(topics.choice());
            Map<String, Map<String, String>> released = new TreeMap<>();
            for (TopicShape topic : selected) {
                Map<String, String> limits =
                        ExpiredRecords.limits(topic).map(RetentionHold::release).orElse(Map.of());
                if (limits.isEmpty()) {
                    continue;
                }
                try {
                    if (!dryRun) {
                        var change = new TopicAlteration(topic.name(), limits, Set.of(), topic.partitions());
                        cluster.await(client.admin().alterTopic(change)).warnings().stream()
                                .filter(warning -> !warning.equals(RetentionHold.ENDING))
                                .forEach(terminal::note);
                    }
                    released.put(topic.name(), limits);
                } catch (RejectedException e) {
                    report.fail("the retention of topic " + topic.name() + " stays on hold", e);
                }
            }
            print(released);
            report.requireComplete();
        }
        return 0;
    }

    private void print(Map<String, Map<String, String>> released) {
        Table table = Table.of(dryRun ? "ON HOLD" : "RELEASED", "RETENTION.MS", "RETENTION.BYTES");
        released.forEach((name, limits) ->
                table.row(name, limits.get(TopicConfig.RETENTION_MS), limits.get(TopicConfig.RETENTION_BYTES)));
        output.print(terminal, () -> Json.object("applied", !dryRun, "topics", released), table::text);
    }
}
