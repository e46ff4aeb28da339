package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopyRunner;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.CopyTarget;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes the schemas, logs, groups and queues of a backup into a cluster, as far as it lacks them. Runs once. */
public final class Restore implements CopySource, CopyTarget {

    /** A resumed restore reads the target from its last checkpoint. */
    private static final long CHECKPOINT_BYTES = 256L << 20;

    /** Each attempt lasts for the request timeout. */
    private static final int MAX_FULL_DISK_ATTEMPTS = 20;

    /** A cut has many small tails, whose duration depends on round trips. */
    private static final CopyMode CUT_MODE = new CopyMode(false, 6);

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
    private final Selection selection;
    private final Manifest manifest;
    private final List<TopicShape> shapes;
    private final TargetQueues queues;
    private final List<CopyLane> lanes = new ArrayList<>();

    /** The lane that has taken this permit may use {@link #target} and {@link #prepared}. */
    private final Semaphore turn = new Semaphore(1);

    /** How many of the topics exist in the target, counted from the first. */
    private int prepared;

    private Set<String> attached = Set.of();

    /** What is restored. */
    public record Selection(
            Manifest manifest, boolean withGroups, @Nullable TargetSchemas schemas, LaterErasures erasures) {}

    /** @param progress hears how many bytes of the backup are dealt with */
    public Restore(
            RestoreSource source,
            Selection selection,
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
        this.selection = selection;
        this.manifest = selection.manifest();
        this.shapes = manifest.topics().stream().map(Manifest.Topic::shape).toList();
        this.queues = new TargetQueues(client, target.logs(), false, report);
    }

    /** Returns whether all records were restored. */
    public boolean run() throws InterruptedException {
        CopyRunner.run(
                source.isCut() ? CUT_MODE : CopyMode.ONCE, this, this, new RetryNotes(unused -> {}, System::nanoTime));
        return manifest.topicNames().stream().noneMatch(report::isIncomplete);
    }

    /** The topics that this run has attached or resumed as attached. */
    public Set<String> attached() {
        return attached;
    }

    @Override
    public void open() {
        backups.inventory().requireSegments(manifest);
        if (!skipDamaged) {
            source.requireTails(manifest, selection.schemas() != null);
        }
        target.check(shapes);
        shapes.stream()
                .filter(Attachments::isUnfinished)
                .forEach(
                        shape -> report.note(
                                "topic " + shape.name()
                                        + " was itself still being restored, so it may lack records; its queues wait until you set its retention.ms"));
        for (TopicShape shape : shapes) {
            long keys = selection.erasures().countIn(shape);
            if (keys > 0) {
                report.note("topic " + shape.name() + " is restored without " + Amount.of(keys, "erased key"));
            }
        }
        if (selection.withGroups()) {
            requireNoMembers();
        }
        for (int index = 0; index < shapes.size(); index++) {
            int topic = index;
            manifest.topics().get(index).logs().forEach(log -> lanes.add(cut -> restore(topic, log)));
        }
    }

    @Override
    public void copySchemas() {
        if (selection.schemas() != null) {
            selection.schemas().copy(source.schemas());
        }
        progress.accept(bytes.addAndGet(manifest.schemaBytes()));
    }

    @Override
    public Map<String, QueueCopy> queuesToHold() {
        return selection.withGroups() ? manifest.queues() : Map.of();
    }

    @Override
    public void hold(Map<String, QueueCopy> held) {
        if (source.isCut() || !held.isEmpty()) {
            prepareTo(shapes.size());
            queues.hold(held);
        }
    }

    /** The manifest is the only cut. */
    @Override
    public Optional<Cut> take(Cut request) {
        var positions = new ReaderPositions(manifest.groups(), manifest.queues(), manifest.groupSettings());
        return Optional.of(selection.withGroups() ? request.with(positions, null) : request);
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return lanes;
    }

    @Override
    public Cut cover(Cut cut) {
        return cut;
    }

    @Override
    public boolean commit(Cut cut) {
        awaitSpace(target::saveCheckpoints);
        shapes.stream().filter(shape -> report.isIncomplete(shape.name())).forEach(target::forget);
        target.splits().follow(true, report);
        return true;
    }

    @Override
    public void end(Cut cut) {
        target.splits().finish(report);
        attached = target.attached();
        Set<String> complete = new TreeSet<>(attached);
        complete.removeIf(report::isIncomplete);
        if (!queues.isComplete(cut.positions().queues().keySet())) {
            cut.positions()
                    .queues()
                    .values()
                    .forEach(queue ->
                            queue.startOffsets().keySet().forEach(partition -> complete.remove(partition.topic())));
        }
        target.release(complete);
        attached.stream()
                .filter(topic -> !complete.contains(topic))
                .forEach(topic -> report.note("retention and queues of topic " + topic
                        + " are suspended until the restore is resumed, or its retention.ms is set"));
        target.retrySettings(report);
    }

    private StepResult restore(int topic, Manifest.Log log) {
        // A topic is created only when its turn has come.
        turn.acquireUninterruptibly();
        try {
            if (topic >= prepared) {
                awaitSpace(target::saveCheckpoints);
                prepareTo(Math.min(shapes.size(), topic + Workers.THREADS));
            }
        } finally {
            turn.release();
        }
        report.tryTopic(log.name().partition().topic(), () -> write(log));
        return StepResult.DONE;
    }

    private void prepareTo(int count) {
        target.prepare(shapes.subList(prepared, count));
        prepared = count;
    }

    private void requireNoMembers() {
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

    @Override
    public void place(Cut cut) {
        ReaderPositions positions = cut.positions();
        Map<TopicPartition, Manifest.Log> logs = new HashMap<>();
        manifest.logs().forEach(log -> logs.put(log.name().partition(), log));
        TargetGroups.History history =
                (partition, offset, epoch) -> isNoNewer(requireNonNull(logs.get(partition)), offset, epoch);
        new TargetGroups(copying, target.logs(), history, report).place(positions.groups());
        positions.settings().copyTo(client.admin(), report);
        queues.place(positions.queues());
        target.checkRetention(positions.queues(), report);
        positions
                .queues()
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
        if (log.lastEpoch() <= epoch) {
            return true;
        }
        List<StoredBatch> stored = new ArrayList<>();
        source.readStored(
                log,
                offset,
                Math.max(offset, log.start()) + 1,
                chunk -> stored.addAll(copying.split(log.name(), chunk)),
                report::note);
        return stored.stream().anyMatch(batch -> batch.nextOffset() > offset && batch.leaderEpoch() <= epoch);
    }

    private void write(Manifest.Log log) {
        TargetLog copy = requireNonNull(target.logs().get(log.name().partition()));
        if (copy.checkpoint().done() < log.end()) {
            copy.catchUp();
            awaitSpace(() -> copy.startAt(log.tieredFrom()));
        }
        var unread = new AtomicLong(source.bytes(log));
        if (log.needsTier()) {
            writeTiered(log, copy, unread);
        }
        // A backup may overlap the attached records, whose last batch the checkpoint cannot be compared with.
        long from = Math.max(
                log.start(),
                copy.checkpoint().appendTime() == 0 ? copy.checkpoint().recordsEnd() : 0);
        Consumer<byte[]> append = chunk -> {
            List<StoredBatch> batches = copying.split(log.name(), chunk).stream()
                    .filter(batch -> batch.nextOffset() > from)
                    .toList();
            List<StoredBatch> kept = selection.erasures().filter(log, batches);
            awaitSpace(() -> copy.write(new LogCut(log.end(), log.excluded()).mask(kept)));
            unread.addAndGet(-chunk.length);
            advance(chunk.length);
        };
        source.readStored(log, copy.checkpoint().done(), Long.MAX_VALUE, append, skipDamaged ? report::note : null);
        if (source.isCut()) {
            awaitSpace(() -> copy.write(List.of(LogCut.gap(log.end(), log.end()))));
        }
        progress.accept(bytes.addAndGet(Math.max(0, unread.get())));
    }

    private void writeTiered(Manifest.Log log, TargetLog copy, AtomicLong unread) {
        Consumer<byte[]> append = chunk -> {
            List<StoredBatch> batches = copying.split(log.name(), chunk).stream()
                    .filter(batch -> batch.offset() < log.start())
                    .toList();
            awaitSpace(() -> copy.write(selection.erasures().filter(log, batches)));
            unread.addAndGet(-chunk.length);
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
        if (total % CHECKPOINT_BYTES < more && turn.tryAcquire()) {
            try {
                awaitSpace(target::saveCheckpoints);
            } finally {
                turn.release();
            }
        }
    }
}
