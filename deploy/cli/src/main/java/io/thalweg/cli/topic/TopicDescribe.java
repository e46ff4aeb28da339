package io.thalweg.cli.topic;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.metadata.model.RetentionHold;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg topic describe}. */
@Command(
        name = "describe",
        description = "Show a topic with the leader, replicas and log positions of every partition.")
final class TopicDescribe implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "NAME", description = "the topic")
    private String name = "";

    TopicDescribe(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("topic-describe")) {
            TopicDescription topic = cluster.await(client.admin().describeTopic(name));
            var askedTiers = client.admin().describeTiers(name);
            var askedSplits = client.admin().listTopicSplits(name);
            Map<Integer, BlockingTransaction> blocking =
                    cluster.await(client.admin().blockingTransactions(name));
            Map<Integer, PartitionTiers> tiers = cluster.await(askedTiers);
            List<TopicSplit> splits = cluster.await(askedSplits);
            output.print(
                    terminal,
                    () -> withSplits(json(topic, blocking, tiers), splits),
                    () -> text(topic) + text(blocking) + splitTable(splits) + tierTable(tiers));
        }
        return 0;
    }

    private static Object withSplits(Map<String, @Nullable Object> json, List<TopicSplit> splits) {
        if (!splits.isEmpty()) {
            json.put(
                    "splits",
                    splits.stream()
                            .map(split -> Json.object(
                                    "formerCount",
                                    split.formerCount(),
                                    "count",
                                    split.count(),
                                    "fences",
                                    split.fences()))
                            .toList());
        }
        return json;
    }

    private static String splitTable(List<TopicSplit> splits) {
        Table table = Table.of("PARTITION", "PARENT", "FENCE");
        for (TopicSplit split : splits) {
            for (int child = split.formerCount(); child < split.count(); child++) {
                table.row(child, split.parentOf(child), known(split.fenceOf(child)));
            }
        }
        return splits.isEmpty() ? "" : "\n" + table.text();
    }

    static Map<String, @Nullable Object> json(
            TopicDescription topic, Map<Integer, BlockingTransaction> blocking, Map<Integer, PartitionTiers> tiers) {
        return Json.object(
                "name", topic.name(),
                "topicId", topic.topicId().toString(),
                "internal", topic.internal(),
                "config", new TreeMap<>(topic.config()),
                "partitions",
                        topic.partitions().stream()
                                .map(partition -> json(
                                        partition,
                                        blocking.get(partition.partition()),
                                        tiers.get(partition.partition())))
                                .toList());
    }

    private static Map<String, @Nullable Object> json(
            PartitionDescription partition, @Nullable BlockingTransaction blocking, @Nullable PartitionTiers tiers) {
        Map<String, @Nullable Object> json = Json.object(
                "partition", partition.partition(),
                "leader", partition.leader(),
                "leaderEpoch", partition.leaderEpoch(),
                "replicas", partition.replicas(),
                "inSync", partition.inSync(),
                "recoveryEpoch", partition.recoveryEpoch(),
                "logStart", partition.positions().logStart(),
                "highWatermark", partition.positions().highWatermark(),
                "logEnd", partition.positions().logEnd());
        if (partition.positions().error() != null) {
            json.put("error", partition.positions().error());
        }
        if (blocking != null) {
            json.put(
                    "blockingTransaction",
                    Json.object(
                            "producerId", blocking.producerId(),
                            "number", blocking.number(),
                            "lastStableOffset", blocking.lastStableOffset(),
                            "startTime", blocking.startTime()));
        }
        if (tiers != null) {
            json.put(
                    "tiers",
                    Json.object(
                            "localStart", tiers.localStart(),
                            "localBytes", tiers.localBytes(),
                            "remoteEnd", tiers.remoteEnd(),
                            "remoteBytes", tiers.remoteBytes()));
        }
        return json;
    }

    static String text(Map<Integer, BlockingTransaction> blocking) {
        var text = new StringBuilder();
        blocking.forEach((partition, open) -> text.append(
                "partition %d is held back at offset %d by a transaction since %s; see `thalweg transaction list --producer-id %d`\n"
                        .formatted(partition, open.lastStableOffset(), open.startTime(), open.producerId())));
        return text.toString();
    }

    static String text(TopicDescription topic) {
        Table table = Table.of(
                "PARTITION", "LEADER", "EPOCH", "REPLICAS", "IN SYNC", "LOG START", "HIGH WATERMARK", "LOG END");
        for (PartitionDescription partition : topic.partitions()) {
            var positions = partition.positions();
            table.row(
                    partition.partition(),
                    partition.leader() == 0 ? null : partition.leader(),
                    partition.leaderEpoch(),
                    list(partition.replicas()),
                    list(partition.inSync()),
                    known(positions.logStart()),
                    known(positions.highWatermark()),
                    known(positions.logEnd()));
        }
        String config = new TreeMap<>(topic.config())
                .entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(" "));
        return topic.name() + "  " + topic.topicId() + "\n" + (config.isEmpty() ? "" : "config  " + config + "\n")
                + held(topic) + table.text() + unknown(topic) + recovered(topic);
    }

    /** The table explains a partition without a leader, but not one whose leader reports no offsets. */
    private static String unknown(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(partition ->
                        partition.leader() != 0 && partition.positions().error() != null)
                .map(partition -> "partition " + partition.partition() + ": "
                        + partition.positions().error() + "\n")
                .collect(Collectors.joining());
    }

    private static String held(TopicDescription topic) {
        return RetentionHold.release(topic.config()).entrySet().stream()
                .map(limit -> limit.getKey() + " is on hold since a restore; `thalweg backup release` sets it to "
                        + limit.getValue() + "\n")
                .collect(Collectors.joining());
    }

    private static String tierTable(Map<Integer, PartitionTiers> tiers) {
        Table table = Table.of("PARTITION", "LOCAL START", "LOCAL", "REMOTE END", "REMOTE");
        tiers.forEach((partition, at) -> table.row(
                partition,
                at.localStart(),
                Amount.bytes(at.localBytes()),
                at.remoteEnd(),
                Amount.bytes(at.remoteBytes())));
        return tiers.isEmpty() ? "" : "\n" + table.text();
    }

    private static String recovered(TopicDescription topic) {
        return topic.partitions().stream()
                .filter(partition -> partition.recoveryEpoch() > 0)
                .map(partition -> "partition %d was recovered at epoch %d and may have lost records\n"
                        .formatted(partition.partition(), partition.recoveryEpoch()))
                .collect(Collectors.joining());
    }

    private static @Nullable Long known(long position) {
        return position < 0 ? null : position;
    }

    private static String list(List<Integer> brokers) {
        return brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
