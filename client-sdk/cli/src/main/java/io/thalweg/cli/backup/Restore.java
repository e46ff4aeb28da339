package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.Copying;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/** Writes the logs, groups and queues of a backup into a cluster, as far as it lacks them. Runs once. */
public final class Restore {

    private final Backups backups;
    private final ThalwegClient client;
    private final Copying copying;
    private final CopyReport report;
    private final TargetCluster target;
    private final LongConsumer progress;
    private final AtomicLong bytes = new AtomicLong();

    /** @param progress hears how many bytes of the backup are dealt with */
    public Restore(
            Backups backups, ThalwegClient client, TargetCluster target, CopyReport report, LongConsumer progress) {
        this.backups = backups;
        this.client = client;
        this.copying = client.copying();
        this.report = report;
        this.target = target;
        this.progress = progress;
    }

    /** Returns whether all records were restored. */
    public boolean run(Manifest manifest, boolean withGroups) {
        backups.inventory().require(manifest);
        List<TopicShape> shapes =
                manifest.topics().stream().map(Manifest.Topic::shape).toList();
        target.check(shapes);
        var queues = new TargetQueues(client, target.logs(), false, report);
        if (withGroups) {
            requireNoMembers(manifest, queues);
        }
        boolean holds = withGroups && !manifest.queues().isEmpty() && queues.acceptsStates();
        if (holds) {
            target.prepare(shapes);
            queues.hold(manifest.queues());
        }
        Set<String> failed = ConcurrentHashMap.newKeySet();
        // Below feature level 3 an election takes an offset, so a topic is created only when its turn has come.
        for (int from = 0; from < shapes.size(); from += Workers.THREADS) {
            int to = Math.min(shapes.size(), from + Workers.THREADS);
            if (!holds) {
                target.prepare(shapes.subList(from, to));
            }
            Workers.each(
                    manifest.topics().subList(from, to).stream()
                            .flatMap(topic -> topic.logs().stream())
                            .toList(),
                    log -> {
                        String topic = log.name().partition().topic();
                        if (!report.tryTopic(topic, () -> write(log))) {
                            failed.add(topic);
                        }
                    });
            target.saveCheckpoints();
        }
        shapes.stream().filter(shape -> failed.contains(shape.name())).forEach(target::forget);
        if (withGroups) {
            placeGroups(manifest, queues);
        }
        target.retrySettings(report);
        return failed.isEmpty();
    }

    private void requireNoMembers(Manifest manifest, TargetQueues queues) {
        List<String> running = new ArrayList<>();
        if (!manifest.groups().isEmpty()) {
            Workers.await(client.admin().listGroups()).stream()
                    .filter(group -> group.members() > 0 && manifest.groups().containsKey(group.group()))
                    .forEach(group -> running.add(group.group()));
        }
        if (!manifest.queues().isEmpty()) {
            running.addAll(queues.withMembers(manifest.queues().keySet()));
        }
        if (!running.isEmpty()) {
            throw CopyFailures.groupsRunning(running);
        }
    }

    private void placeGroups(Manifest manifest, TargetQueues queues) {
        Map<TopicPartition, Manifest.Log> logs = new HashMap<>();
        manifest.logs().forEach(log -> logs.put(log.name().partition(), log));
        TargetGroups.History history =
                (partition, offset, epoch) -> isNoNewer(requireNonNull(logs.get(partition)), offset, epoch);
        new TargetGroups(copying, target.logs(), history, report).place(manifest.groups());
        manifest.groupSettings().copyTo(client.admin(), report);
        queues.place(manifest.queues());
        target.checkRetention(manifest.queues(), report);
        manifest.queues()
                .forEach((name, queue) -> queue.startOffsets().forEach((partition, start) -> {
                    Manifest.Log log = logs.get(partition);
                    if (log != null && start < log.end() && !queue.states().containsKey(partition)) {
                        report.note(QueueCopy.startOnly(name, partition, "the backup has no more of its state"));
                    }
                }));
    }

    private boolean isNoNewer(Manifest.Log log, long offset, long epoch) {
        return log.lastEpoch() <= epoch
                || log.segments().stream()
                        .filter(segment -> segment.to() > offset)
                        .limit(1)
                        .flatMap(segment -> copying.split(log.name(), backups.read(log, segment)).stream())
                        .anyMatch(batch -> batch.nextOffset() > offset && batch.leaderEpoch() <= epoch);
    }

    private void write(Manifest.Log log) {
        TargetLog copy = requireNonNull(target.logs().get(log.name().partition()));
        if (copy.checkpoint().done() < log.end()) {
            copy.catchUp();
            copy.startAt(log.start());
        }
        for (Manifest.Segment segment : log.segments()) {
            if (segment.to() > copy.checkpoint().done()) {
                copy.write(copying.split(log.name(), backups.read(log, segment)).stream()
                        .filter(batch -> batch.nextOffset() > log.start())
                        .toList());
            }
            progress.accept(bytes.addAndGet(segment.bytes()));
        }
    }
}
