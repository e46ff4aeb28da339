package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.StoredQueues;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TargetSplits;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** The operations of a promotion on a running cluster. */
record ClusterStandby(ThalwegClient client, CopyReport report, boolean force) implements Promotion.Standby {
    /** A topic that the list lacks is described, which fails if it is only hidden from this user. */
    @Override
    public Set<UUID> existing(Set<String> topics) {
        Map<String, UUID> ids = topicIds();
        ids.putAll(TopicShape.ids(new SourceCluster(client)
                .describe(topics.stream().filter(name -> !ids.containsKey(name)).toList())));
        return Set.copyOf(ids.values());
    }

    private Map<String, UUID> topicIds() {
        Map<String, UUID> ids = new HashMap<>();
        client.copying().topics().forEach(topic -> ids.put(topic.name(), topic.topicId()));
        return ids;
    }

    @Override
    public void fence() {
        new MirrorFence(client).raise();
    }

    @Override
    public void forEach(List<StoredCut.Log> logs, Consumer<StoredCut.Log> work) {
        Workers.each(logs, log -> report.tryTopic(log.topic(), () -> work.accept(log)));
        requireComplete();
    }

    @Override
    public void place(ReaderPositions positions, Map<TopicPartition, TargetLog> logs) {
        Set<String> moved = ConcurrentHashMap.newKeySet();
        Workers.each(logs.entrySet(), log -> {
            if (hasOwnRecords(log.getValue())) {
                moved.add(log.getKey().topic());
            }
        });
        var groups = new TargetGroups(client.copying(), logs, TargetGroups.History.CONFIRMED, report);
        var queues = new TargetQueues(client, logs, true, report);
        ReaderPositions ofStandby = positions.only(topic -> !moved.contains(topic));
        groups.placeExactly(ofStandby.groups());
        queues.placeExactly(ofStandby.queues());
        // Applications have moved to these topics, so the progress there is newer than the cut.
        groups.place(positions.only(moved::contains).groups());
        queues.place(QueueCopy.select(positions.queues(), moved::contains, false));
        requireComplete();
    }

    private static boolean hasOwnRecords(TargetLog log) {
        try {
            return log.hasOwnRecords();
        } catch (ThalwegException e) {
            // An unavailable partition must not prevent a failover.
            return false;
        }
    }

    private void requireComplete() {
        try {
            if (!force) {
                report.requireComplete();
            }
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    e.exitCode(),
                    e.reason(),
                    "mirrors are locked out, but the promotion is not complete: " + e.getMessage(),
                    "stop the applications that use this cluster and run the command again, or add --force to continue without that part of the cut");
        }
    }

    /** Names the topics that a mirror has written, and that none of the cuts has. */
    void reportUncovered(List<StoredCut> cuts) {
        Map<String, UUID> others = topicIds();
        cuts.forEach(cut -> others.keySet().removeAll(cut.topics()));
        client.copying().positions(SourceCluster.CHECKPOINT_GROUPS + MirrorTarget.JOB, others).keySet().stream()
                .map(TopicPartition::topic)
                .filter(others::containsKey)
                .forEach(
                        topic -> report.note(
                                "topic " + topic
                                        + " is in no cut, because it was added later or deleted in the source; its copy may be incomplete"));
    }

    /** Opens the partitions that wait for a fence, in all topics that a mirror has written. */
    void handOverSplits(List<StoredCut> cuts) {
        Map<String, UUID> wide = new HashMap<>();
        client.copying().topics().stream()
                .filter(topic -> topic.partitions() > 1)
                .forEach(topic -> wide.put(topic.name(), topic.topicId()));
        Set<String> names = new HashSet<>();
        cuts.forEach(cut -> names.addAll(cut.topics()));
        client.copying()
                .positions(SourceCluster.CHECKPOINT_GROUPS + MirrorTarget.JOB, wide)
                .keySet()
                .forEach(partition -> names.add(partition.topic()));
        names.retainAll(wide.keySet());
        Workers.each(names, topic -> report.tryTopic(topic, () -> TargetSplits.handOver(client, topic)));
        requireComplete();
    }

    /** Ends what mirrors have imposed on applications, and deletes the mirrors' progress. */
    void open() {
        Map<String, UUID> ids = topicIds();
        Workers.each(
                StoredQueues.read(client.admin().queues()).entrySet(),
                queue -> queue.getValue().startOffsets().keySet().stream()
                        .filter(partition -> ids.containsKey(partition.topic()))
                        .forEach(partition -> release(
                                queue.getKey(), new LogName(partition, requireNonNull(ids.get(partition.topic()))))));
        TargetSchemas.promote(client.schemas());
        try {
            deleteCheckpoints();
        } catch (RejectedException e) {
            report.note("the mirrors' progress is kept, which does not affect applications: " + e.getMessage());
        }
    }

    /** A mirror that resumed would skip the transactions that the cut has excluded. */
    void deleteCheckpoints() {
        ClusterHiddenTopics.tolerate(
                client.admin().deleteGroup(SourceCluster.CHECKPOINT_GROUPS + MirrorTarget.JOB),
                ErrorReason.GROUP_NOT_FOUND);
    }

    /** A held state has read nothing, and any import ends its hold. */
    private void release(String queue, LogName log) {
        try {
            if (client.copying().exportQueue(queue, log).readPosition() == 0) {
                client.copying().importQueue(queue, log, QueueState.at(0), List.of(), 0, false);
            }
        } catch (RejectedException e) {
            report.note("queue " + Words.printable(queue) + " may still be held in " + log + ": " + e.getMessage());
        }
    }
}
