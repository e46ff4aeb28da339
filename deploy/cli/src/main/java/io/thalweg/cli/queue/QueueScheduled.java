package io.thalweg.cli.queue;

import io.thalweg.cli.health.QueueHealth;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.record.DataFormat;
import io.thalweg.cli.record.FieldFormat;
import io.thalweg.cli.record.FormatOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.queue.QueuePartition;
import io.thalweg.client.api.admin.queue.ScheduledJob;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg queue scheduled}. */
@Command(name = "scheduled", description = "List the jobs of a queue that are not due yet, in offset order.")
final class QueueScheduled implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "GROUP", description = "the name of the queue's share group")
    private String name = "";

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "only this topic (default: all that the queue has read)")
    private @Nullable String topic;

    @Option(names = "--partition", paramLabel = "N", description = "only this partition")
    private @Nullable Integer partition;

    @Option(names = "--from", paramLabel = "OFFSET", description = "the first offset to list in each partition")
    private long from;

    @Option(names = "--limit", paramLabel = "N", description = "the maximum number of jobs (default: 100)")
    private int limit = 100;

    @Option(names = "--key-format", paramLabel = "FORMAT", description = "format of keys: " + FormatOptions.CHOICES)
    private @Nullable DataFormat keyFormat;

    @Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    QueueScheduled(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (limit < 1 || from < 0) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--limit must be positive, and --from must not be negative.");
        }
        try (var client = cluster.connect("queue-scheduled")) {
            QueueAdmin queues = client.admin().queues();
            List<ScheduledJob> jobs = new ArrayList<>();
            for (TopicPartition each : partitions(client.admin())) {
                jobs.addAll(cluster.await(queues.listScheduled(name, each, from, limit - jobs.size())));
                if (jobs.size() >= limit) {
                    break;
                }
            }
            FieldFormat keys = FieldFormat.decoding(keyFormat, output.json(), client.schemas(), "key", terminal);
            output.print(
                    terminal, () -> jobs.stream().map(job -> json(job, keys)).toList(), () -> text(jobs, keys));
            if (jobs.size() >= limit && !output.json()) {
                terminal.note("there may be more jobs; raise --limit, or use --topic, --partition and --from");
            }
        }
        return 0;
    }

    private List<TopicPartition> partitions(Admin admin) {
        String only = topic;
        Stream<TopicPartition> all = only == null
                ? cluster.await(admin.queues().describeStored(name)).partitions().stream()
                        .map(QueuePartition::partition)
                : IntStream.range(
                                0,
                                cluster.await(admin.describeTopic(only))
                                        .partitions()
                                        .size())
                        .mapToObj(index -> new TopicPartition(only, index));
        List<TopicPartition> selected = all.filter(each -> partition == null || partition == each.partition())
                .toList();
        if (selected.isEmpty()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "NOTHING_SELECTED",
                    "queue " + name + " has not read such a partition",
                    "name its topic with --topic, and check --partition");
        }
        return selected;
    }

    private Object json(ScheduledJob job, FieldFormat keys) {
        return Json.object(
                "topic", job.partition().topic(),
                "partition", job.partition().partition(),
                "offset", job.offset(),
                "dueMillis", job.due().toEpochMilli(),
                "key", key(job, keys));
    }

    private String text(List<ScheduledJob> jobs, FieldFormat keys) {
        Table table = Table.of("TOPIC", "PARTITION", "OFFSET", "DUE", "KEY");
        for (ScheduledJob job : jobs) {
            String key = key(job, keys);
            table.row(
                    job.partition().topic(),
                    job.partition().partition(),
                    job.offset(),
                    job.due(),
                    key == null ? null : QueueHealth.printable(key));
        }
        return table.text();
    }

    private @Nullable String key(ScheduledJob job, FieldFormat keys) {
        ByteBuffer key = job.key();
        if (key == null) {
            return null;
        }
        byte[] bytes = new byte[key.remaining()];
        key.duplicate().get(bytes);
        return keys.select(job.partition().topic(), Headers.empty()).format(bytes);
    }
}
