package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes the schemas, logs, groups and queues of a backup into a cluster, as far as it lacks them. Runs once. */
public final class Restore {

    /** A resumed restore reads the target from its last checkpoint. */
    private static final long CHECKPOINT_BYTES = 256L << 20;

    /** Each attempt lasts for the request timeout. */
    private static final int MAX_FULL_DISK_ATTEMPTS = 20;

    private final RestoreSource source;
    private final Backups backups;
    private final ThalwegClient client;
    private final Copying copying;
    private final CopyReport report;
    private final TargetCluster target;
    private final LongConsumer progress;
    private final AtomicLong bytes = new AtomicLong();
    private final Consumer<String> notes;
    private final boolean skipDamaged;
    private final AtomicBoolean saving = new AtomicBoolean();

    /** @param progress hears how many bytes of the backup are dealt with */
    public Restore(
            RestoreSource source,
            ThalwegClient client,
            TargetCluster target,
            CopyReport report,
            LongConsumer progress,
            Consumer<String> notes,
            boolean skipDamaged) {
        this.source = source;
        this.backups = source.backups();
        this.client = client;
        this.copying = client.copying();
        this.report = report;
        this.target = target;
        this.progress = progress;
        this.notes = notes;
        this.skipDamaged = skipDamaged;
    }

    /** Returns whether all records were restored. */
    public boolean run(Manifest manifest, boolean withGroups, @Nullable TargetSchemas schemas) {
        backups.inventory().requireSegments(manifest);
        List<TopicShape> shapes =
                manifest.topics().stream().map(Manifest.Topic::shape).toList();
        target.check(shapes);
        var queues = new TargetQueues(client, target.logs(), false, report);
        if (withGroups) {
            requireNoMembers(manifest, queues);
        }
        if (schemas != null) {
            schemas.copy(source.schemas());
        }
        progress.accept(bytes.addAndGet(manifest.schemaBytes()));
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
            awaitSpace(target::saveCheckpoints);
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
        if (log.tieredFrom() <= offset && offset < log.start()) {
            List<StoredBatch> batches = new ArrayList<>();
            source.readTier(
                    log, offset, offset + 1, chunk -> batches.addAll(copying.split(log.name(), chunk)), report::note);
            return !batches.isEmpty() && batches.get(0).leaderEpoch() <= epoch;
        }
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
            awaitSpace(() -> copy.startAt(log.tieredFrom()));
        }
        if (log.needsTier()) {
            writeTiered(log, copy);
        }
        for (Manifest.Segment segment : log.segments()) {
            if (segment.to() > copy.checkpoint().done()) {
                List<StoredBatch> batches = copying.split(log.name(), backups.read(log, segment)).stream()
                        .filter(batch -> batch.nextOffset() > log.start())
                        .toList();
                awaitSpace(() -> copy.write(batches));
            }
            advance(segment.bytes());
        }
    }

    private void writeTiered(Manifest.Log log, TargetLog copy) {
        Consumer<byte[]> append = chunk -> {
            List<StoredBatch> batches = copying.split(log.name(), chunk).stream()
                    .filter(batch -> batch.offset() < log.start())
                    .toList();
            awaitSpace(() -> copy.write(batches));
            advance(chunk.length);
        };
        source.readTier(
                log,
                Math.max(log.tieredFrom(), copy.checkpoint().done()),
                log.start(),
                append,
                skipDamaged ? report::note : null);
        // New records must not get the offsets of skipped ones.
        awaitSpace(() -> copy.extend(List.of(), log.start(), 0));
    }

    /** A target with tiering frees its disks as it uploads, which can be slower than the restore. */
    private void awaitSpace(Runnable write) {
        for (int attempt = 1; ; attempt++) {
            try {
                write.run();
                return;
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.DISK_FULL || attempt == MAX_FULL_DISK_ATTEMPTS) {
                    throw e;
                }
                notes.accept(
                        "waiting for disk space in the target; records that exceed its disks need `thalweg cluster tiering enable` there");
            }
        }
    }

    private void advance(long more) {
        long total = bytes.addAndGet(more);
        progress.accept(total);
        if (total % CHECKPOINT_BYTES < more && saving.compareAndSet(false, true)) {
            try {
                awaitSpace(target::saveCheckpoints);
            } finally {
                saving.set(false);
            }
        }
    }
}
