package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.trim.PartitionTrim;
import io.thalweg.client.api.admin.trim.TrimPlan;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes from the copy what Kafka has deleted by retention or {@code DeleteRecords}, so that a consumer which starts
 * at the beginning reads the same records in both. It does nothing if the options give the copy another retention.
 *
 * <p>A topic may be emptied by mistake, or because its applications have moved, and the copy must survive that. Unless
 * the operator asks for all deletions, only a cutover follows them, and only where Kafka still has records.
 */
final class TrimFollower {

    private final Admin target;
    private final boolean enabled;
    private final boolean followsAll;
    private final CopyReport report;

    /** Kafka's log start when each partition was last compared. */
    private final Map<LogName, Long> followed = new ConcurrentHashMap<>();

    TrimFollower(Admin target, TargetOptions options, boolean followsAll, CopyReport report) {
        this.followsAll = followsAll;
        this.report = report;
        this.target = target;
        this.enabled =
                Stream.of("retention.ms", "retention.bytes", "cleanup.policy").noneMatch(options::overrides);
    }

    void follow(MirroredTopics topics, Map<TopicPartition, Bounds> kafka, boolean cutover) {
        followed.keySet()
                .retainAll(topics.logs().values().stream().map(KafkaLog::name).collect(Collectors.toSet()));
        Map<KafkaLog, Bounds> due = new ConcurrentHashMap<>();
        kafka.forEach((partition, bounds) -> {
            KafkaLog log = topics.logs().get(partition);
            TopicShape topic = topics.topics().get(partition.topic());
            if (enabled
                    && log != null
                    && topic != null
                    && !"compact".equals(topic.config().get("cleanup.policy"))
                    && log.remaining(bounds.start()) == 0
                    && bounds.start() > followed.getOrDefault(log.name(), 0L)) {
                due.put(log, bounds);
            }
        });
        if (!due.isEmpty()) {
            requireNoProducers(topics, due.keySet());
            due.keySet()
                    .removeIf(log -> report.isIncomplete(log.name().partition().topic()));
            Workers.each(due.entrySet(), each -> follow(each.getKey(), each.getValue(), topics, cutover));
        }
    }

    private void follow(KafkaLog log, Bounds kafka, MirroredTopics topics, boolean cutover) {
        TopicShape topic = Objects.requireNonNull(
                topics.topics().get(log.name().partition().topic()));
        // Kafka Streams deletes what it has processed, and nothing else would.
        boolean repartitions = topic.name().endsWith("-repartition")
                && "-1".equals(topic.config().get("retention.ms"));
        TargetLog copy = log.target();
        if (followsAll
                || repartitions
                || (cutover && kafka.start() < kafka.end())
                || copy.logStart() >= kafka.start()) {
            trim(log, kafka.start());
        } else {
            report.note("the copy of topic " + topic.name()
                    + " keeps records that Kafka has deleted, until its own retention ends;"
                    + " --follow-deletions deletes them");
        }
        followed.put(log.name(), kafka.start());
    }

    /**
     * Sets a topic aside if producers have moved to it, because emptying Kafka afterwards must not affect it. They may
     * not have written to every partition yet, so all partitions of these topics are checked before any is trimmed.
     */
    private void requireNoProducers(MirroredTopics topics, Set<KafkaLog> due) {
        Set<UUID> ids = due.stream().map(log -> log.name().topicId()).collect(Collectors.toSet());
        Workers.each(
                topics.logs().values().stream()
                        .filter(log -> ids.contains(log.name().topicId()))
                        .toList(),
                log -> report.tryTopic(log.name().partition().topic(), log.target()::catchUp));
    }

    private void trim(KafkaLog log, long start) {
        TargetLog copy = log.target();
        LogName name = copy.name();
        // Also if the log starts there already, because only a trim is certain to survive a failover.
        var trim = new PartitionTrim(
                name.partition().partition(), 0, start, copy.checkpoint().targetEnd());
        Workers.await(target.applyTrim(new TrimPlan(name.partition().topic(), name.topicId(), List.of(trim))));
    }
}
