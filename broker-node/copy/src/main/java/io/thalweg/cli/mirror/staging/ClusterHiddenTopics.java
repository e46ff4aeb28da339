package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.trim.PartitionTrim;
import io.thalweg.client.api.admin.trim.TrimPlan;
import io.thalweg.client.api.copy.LogName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** {@link HiddenTopics} in a running cluster. */
final class ClusterHiddenTopics implements HiddenTopics {
    private static final Map<String, String> SETTINGS = Map.of("retention.ms", "-1", "retention.bytes", "-1");

    private static final int DEFAULT_REPLICAS = 3;

    private final Admin admin;
    private final Predicate<String> copied;
    private final SourceCluster cluster;
    private final Map<String, TopicShape> known = new ConcurrentHashMap<>();

    /** @param copied the topics whose replication factor a new topic must reach, up to the default of three */
    ClusterHiddenTopics(ThalwegClient client, Predicate<String> copied) {
        this.copied = copied;
        this.admin = client.admin();
        this.cluster = new SourceCluster(client);
    }

    @Override
    public Optional<LogName> find(String name, int partition) {
        if (cached(name, partition).isEmpty()) {
            cluster.describe(List.of(MirrorFence.TOPIC_PREFIX + name)).forEach(topic -> known.put(name, topic));
        }
        return cached(name, partition);
    }

    private Optional<LogName> cached(String name, int partition) {
        return Optional.ofNullable(known.get(name))
                .filter(topic -> partition < topic.partitions())
                .map(topic -> topic.log(partition));
    }

    @Override
    public LogName open(String name, int partition, int partitions) {
        String topic = MirrorFence.TOPIC_PREFIX + name;
        if (find(name, partition).isEmpty() && !known.containsKey(name)) {
            create(topic, partitions);
        }
        if (find(name, partition).isEmpty()) {
            try {
                Workers.await(admin.alterTopic(new TopicAlteration(topic, Map.of(), Set.of(), partitions)));
            } catch (RejectedException e) {
                if (e.reason() == ErrorReason.NOT_ENOUGH_BROKERS) {
                    throw RetryNotes.Side.TARGET.failure(
                            ErrorReason.NOT_ENOUGH_REPLICAS, "cannot grow " + topic + ": " + e.getMessage());
                }
                // Another mirror may have added more partitions.
                return find(name, partition).orElseThrow(() -> e);
            }
        }
        return find(name, partition)
                .orElseThrow(() -> RetryNotes.Side.TARGET.failure(
                        ErrorReason.TIMED_OUT, topic + " was deleted while it was opened"));
    }

    /** The brokers' default would leave a topic that is created during an outage with too few replicas. */
    private void create(String topic, int partitions) {
        int needed = cluster.logs().topics().stream()
                .filter(each -> copied.test(each.name()))
                .mapToInt(TopicSummary::replicas)
                .max()
                .orElse(1);
        for (int replicas = DEFAULT_REPLICAS; ; replicas--) {
            try {
                tolerate(
                        admin.createTopic(new NewTopic(topic, partitions, replicas, SETTINGS)),
                        ErrorReason.TOPIC_EXISTS);
                return;
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.NOT_ENOUGH_BROKERS) {
                    throw e;
                }
                if (replicas <= needed) {
                    throw RetryNotes.Side.TARGET.failure(
                            ErrorReason.NOT_ENOUGH_REPLICAS,
                            "cannot create " + topic + " until " + replicas + " brokers are active");
                }
            }
        }
    }

    @Override
    public void trim(Map<LogName, Long> starts) {
        Map<UUID, List<LogName>> topics = starts.keySet().stream().collect(Collectors.groupingBy(LogName::topicId));
        Workers.each(topics.values(), logs -> {
            List<PartitionTrim> trims = new ArrayList<>();
            for (LogName log : logs) {
                long start = requireNonNull(starts.get(log));
                trims.add(new PartitionTrim(log.partition().partition(), 0, start, start));
            }
            LogName first = logs.get(0);
            tolerate(
                    admin.applyTrim(new TrimPlan(first.partition().topic(), first.topicId(), trims)),
                    ErrorReason.TOPIC_NOT_FOUND);
        });
    }

    @Override
    public void delete(String name) {
        known.remove(name);
        tolerate(admin.deleteTopic(MirrorFence.TOPIC_PREFIX + name), ErrorReason.TOPIC_NOT_FOUND);
    }

    /** Deletes the staging topics of all mirrors. */
    void deleteStaging() {
        Workers.each(
                Workers.await(admin.listTopics(true)).stream()
                        .map(TopicSummary::name)
                        .filter(name -> name.startsWith(MirrorFence.TOPIC_PREFIX + StagedLog.PREFIX))
                        .toList(),
                name -> delete(name.substring(MirrorFence.TOPIC_PREFIX.length())));
    }

    static void tolerate(CompletableFuture<?> call, ErrorReason harmless) {
        try {
            Workers.await(call);
        } catch (ThalwegException e) {
            if (e.reason() != harmless) {
                throw e;
            }
        }
    }
}
