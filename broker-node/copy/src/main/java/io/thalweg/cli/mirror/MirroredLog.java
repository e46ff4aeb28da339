package io.thalweg.cli.mirror;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.CutScan;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.StagedLog;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one log of the source from where its copy ends. A batch that may belong to a transaction is read only for a
 * cut, and is staged with everything after it until that cut is committed. A new run reads the staged batches from the
 * source again, because only the source knows their transactions. For one thread at a time.
 */
final class MirroredLog implements CopyLane {
    /** Further cleanings in one backlog are not repeated in the target. */
    private static final int MAX_STAGED_GAPS = 1_000;

    private static final long SILENT_WAIT_MILLIS = 15_000;
    private static final long UNKNOWN = -1;

    /**
     * What all logs of a mirror share.
     *
     * @param compactsTarget whether the target of a compacted topic is cleaned too
     * @param continuous whether a log that has to wait gives its thread back
     * @param copied receives the number of new records in each write
     */
    record Rules(
            Losses losses,
            boolean compactsTarget,
            LongSupplier wallMillis,
            Consumer<String> notes,
            TransferSizes reads,
            boolean continuous,
            LongConsumer copied) {}

    private final StoredLogs source;
    private final LogName name;
    private final TargetLog target;
    private final Rules rules;
    private final TombstoneWatch tombstones;
    private final TargetCleaning cleaning;
    private final TransferSizes.OfLog reads;
    private final StagedLog staging;

    /** The source's own gaps among the staged batches, by end offset. In the staging, all gaps look alike. */
    private final NavigableMap<Long, StoredBatch> stagedGaps = new TreeMap<>();

    private volatile TopicShape topic;
    private volatile boolean copyIsCompacted = true;
    private volatile boolean sawTransaction;
    private @Nullable SchemaGate schemas;
    private long next = UNKNOWN;
    private long epochBefore = UNKNOWN;
    private int outdatedCuts;
    private long notedOffset = UNKNOWN;

    /** The source offset after the last batch that this run has staged. */
    private long stagedEnd;

    /** The log start to which the copy has jumped since the last cut; 0 if it has not. */
    private long skippedTo;
    /** Records below this offset are known to have expired behind a scheduled job. */
    private long expiredEnd;

    /** Whether a read without a cut would probably be in vain. */
    private boolean needsCut;

    private @Nullable Goal goal;
    private volatile @Nullable Reached reached;
    private volatile long sourceEnd;

    private record Goal(Cut cut, CutScan scan) {}

    /** @param epoch no batch of the content has a higher leader epoch; -1 if unknown */
    record Reached(long cutNumber, LogCut content, long epoch) {}

    /** Whether the target may have more than its checkpoint says, because a write has failed. */
    private boolean writeInDoubt;

    MirroredLog(StoredLogs source, TopicShape topic, int partition, TargetLog target, StagedLog staging, Rules rules) {
        this.staging = staging;
        this.source = source;
        this.topic = topic;
        this.name = topic.log(partition);
        this.target = target;
        this.rules = rules;
        this.reads = rules.reads().forLog();
        this.tombstones = new TombstoneWatch(source, name, target, () -> stagedEnd > 0, rules.wallMillis());
        this.cleaning = new TargetCleaning(target, rules.wallMillis());
        if (topic.isCompacted()
                && target.checkpoint().recordsEnd() == 0
                && target.checkpoint().syncedMillis() == 0) {
            target.syncedAt(rules.wallMillis().getAsLong());
        }
    }

    /** See {@link TombstoneWatch#inherit}. */
    void inherit(List<TargetLog> ancestors, long absentMillis) {
        tombstones.inherit(ancestors, absentMillis);
    }

    /** The settings of the source's topic have changed; from any thread. */
    void alter(TopicShape altered) {
        topic = altered;
    }

    /** The copy may have another cleanup policy than the source; from any thread. */
    void copyIsCompacted(boolean compactedToo) {
        copyIsCompacted = compactedToo;
    }

    /** Whether this run has read a transactional batch of the log. From any thread. */
    boolean sawTransaction() {
        return sawTransaction;
    }

    /** From now on, a record is written only after its schema. */
    void waitFor(SchemaGate.Registry registry) {
        schemas = new SchemaGate(registry, () -> source.ends(name).highWatermark());
    }

    LogName name() {
        return name;
    }

    /** What the log has of this cut; empty unless it has reached the cut. From any thread. */
    Optional<Reached> reached(Cut cut) {
        return Optional.ofNullable(reached).filter(last -> last.cutNumber() == cut.number());
    }

    /** The known offsets of the source that are not readable in the target. From any thread. */
    long lag() {
        return Math.max(
                0,
                sourceEnd
                        - Math.max(
                                target.checkpoint().done(), target.checkpoint().targetEnd()));
    }

    @Override
    public boolean follow() {
        long before = next;
        if (isReady() && !needsCut && !hasStaged()) {
            reads.run(maxBytes -> transfer(null, maxBytes));
        } else if (goal == null
                || rules.wallMillis().getAsLong() - goal.cut().requestedMillis() >= SILENT_WAIT_MILLIS) {
            // The lag must grow while no cut arrives.
            sourceEnd = source.ends(name).highWatermark();
        }
        return next > before;
    }

    @Override
    public StepResult copy(Cut cut) {
        if (goal == null || goal.cut().number() != cut.number()) {
            goal = new Goal(cut, new CutScan(cut.decided(), name));
            sourceEnd = goal.scan().end();
            needsCut = false;
        }
        Goal current = goal;
        CutScan scan = current.scan();
        if (!isReady()) {
            return StepResult.IDLE;
        }
        long before = next;
        if (next < scan.end()) {
            // Only plain records may pass the end of the cut.
            long offsets = hasStaged() ? scan.end() - next : Long.MAX_VALUE;
            reads.runWithin(offsets, maxBytes -> transfer(current, maxBytes));
        }
        if (next < scan.end() && !scan.isOutdated()) {
            return next > before ? StepResult.ADVANCED : StepResult.IDLE;
        }
        scan.requireStart(skippedTo);
        skippedTo = 0;
        if (scan.isOutdated()) {
            SourceCluster.requireAheadOfCompaction(name, rules.continuous() ? 0 : ++outdatedCuts);
            return StepResult.OUTDATED;
        }
        LogCut content = hasStaged()
                ? scan.result()
                : LogCut.upTo(Math.min(scan.end(), target.checkpoint().done()));
        reached = new Reached(cut.number(), content, epochBefore);
        return hasStaged() ? StepResult.STAGED : published(current);
    }

    @Override
    public StepResult publish() {
        if (!isReady()) {
            return StepResult.IDLE;
        }
        long end = Math.min(stagedEnd, requireNonNull(reached).content().prefixEnd());
        long from = target.checkpoint().done();
        if (from < end) {
            reads.run(maxBytes -> write(withGaps(staging.read(from, end, maxBytes), from), staging::publish));
        }
        stagedGaps.headMap(target.checkpoint().done(), true).clear();
        return target.checkpoint().done() < end ? StepResult.ADVANCED : published(requireNonNull(goal));
    }

    private List<StoredBatch> withGaps(List<StoredBatch> batches, long from) {
        NavigableMap<Long, StoredBatch> all = new TreeMap<>(
                stagedGaps.subMap(from, false, batches.get(batches.size() - 1).nextOffset(), true));
        batches.forEach(
                batch -> all.merge(batch.nextOffset(), batch, (gap, staged) -> staged.control() ? gap : staged));
        return List.copyOf(all.values());
    }

    private StepResult published(Goal done) {
        if (topic.isCompacted() && !hasStaged()) {
            target.syncedAt(done.cut().requestedMillis());
        }
        return StepResult.DONE;
    }

    private boolean hasStaged() {
        return stagedEnd > target.checkpoint().done();
    }

    /** Recovers from a failure. Returns false while the target is being cleaned. */
    private boolean isReady() {
        if (writeInDoubt) {
            target.catchUp();
            writeInDoubt = false;
        }
        if (next == UNKNOWN) {
            locate();
        }
        return !cleaning.poll();
    }

    /** Returns the batches that the target now has. */
    private List<StoredBatch> transfer(@Nullable Goal toward, int maxBytes) {
        SourceRead read;
        try {
            read = read(maxBytes);
            checkExpiry(read);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            if (toward != null) {
                toward.scan().outOfRange(next);
            }
            next = UNKNOWN;
            return List.of();
        }
        if (toward != null && read.batches().isEmpty()) {
            checkEnd(toward);
        }
        return toward == null || toward.scan().accepts(read) ? store(read, toward) : List.of();
    }

    /** A scheduled job holds the source's log start, so the records that expire after it leave only a gap. */
    private void checkExpiry(SourceRead read) {
        boolean hasGap = read.compactedEnd() > 0
                || read.batches().stream()
                        .map(SourceBatch::batch)
                        .anyMatch(batch -> batch.control() && batch.nextOffset() > batch.offset() + 1);
        long done = Math.max(stagedEnd, target.checkpoint().done());
        boolean isNew = done == 0;
        long end = !topic.isCompacted() && (hasGap || (isNew && !read.batches().isEmpty()))
                ? source.expiredEnd(name, next)
                : 0;
        long from = Math.max(Math.max(next, done), expiredEnd);
        if (end > from && !isNew) {
            rules.losses().lost(name, from, end);
        }
        expiredEnd = Math.max(expiredEnd, end);
    }

    /** Finds out why nothing can be read below the end of the cut. */
    private void checkEnd(Goal toward) {
        ListedOffset ends =
                rules.continuous() ? source.ends(name) : SourceCluster.acknowledged(source, name, rules.notes());
        if (ends.logEnd() < toward.scan().end()) {
            toward.scan().abandon();
        }
        sourceEnd = ends.highWatermark();
        boolean blocked = ends.offset() <= next && ends.offset() < ends.highWatermark();
        if (blocked
                && notedOffset != next
                && rules.wallMillis().getAsLong() - toward.cut().requestedMillis() >= SILENT_WAIT_MILLIS) {
            notedOffset = next;
            rules.notes()
                    .accept("the next cut waits for an open transaction in " + name + " of the source at offset "
                            + ends.offset() + "; find it with `thalweg transaction list`");
        }
    }

    private List<StoredBatch> store(SourceRead read, @Nullable Goal toward) {
        List<StoredBatch> batches =
                read.batches().stream().map(SourceBatch::batch).toList();
        if (read.batches().stream().anyMatch(SourceBatch::isTransactional)) {
            sawTransaction = true;
        }
        if (schemas != null) {
            batches = schemas.admit(batches);
        }
        int direct = (int) read.batches().stream()
                .limit(batches.size())
                .takeWhile(batch -> isDirect(batch, read, toward))
                .count();
        int stored = write(batches.subList(0, direct), target::write).size();
        advance(read.batches().subList(0, stored), toward);
        needsCut |= direct < batches.size();
        if (toward != null && stored == direct) {
            List<StoredBatch> rest = batches.stream()
                    .skip(direct)
                    .takeWhile(batch -> batch.offset() < toward.scan().end())
                    .map(batch -> TargetLog.restOf(batch, next))
                    .toList();
            if (rest.isEmpty() || stage(rest)) {
                stored += rest.size();
                advance(read.batches().subList(direct, stored), toward);
            } else {
                toward.scan().abandon();
            }
        }
        return batches.subList(0, stored);
    }

    /** Whether every cut at which the target can end allows this batch. A cleaning hides transactions. */
    private boolean isDirect(SourceBatch batch, SourceRead read, @Nullable Goal toward) {
        if (batch.batch().offset() < target.checkpoint().recordsEnd()) {
            return true;
        }
        boolean plain = !batch.isTransactional() && read.compactedEnd() == 0;
        return !hasStaged()
                && (plain
                        || (toward != null
                                && toward.cut().direct()
                                && toward.scan().contains(batch)));
    }

    private boolean stage(List<StoredBatch> batches) {
        if (!staging.write(batches, topic.partitions())) {
            return false;
        }
        for (StoredBatch batch : batches) {
            if (batch.control() && batch.sourceOffset() >= 0) {
                stagedGaps.put(batch.nextOffset(), batch);
            }
            if (stagedGaps.size() > MAX_STAGED_GAPS) {
                stagedGaps.pollFirstEntry();
            }
            stagedEnd = batch.nextOffset();
        }
        return true;
    }

    private void advance(List<SourceBatch> stored, @Nullable Goal toward) {
        for (SourceBatch each : stored) {
            next = each.batch().nextOffset();
            epochBefore = each.batch().leaderEpoch();
            if (toward != null) {
                toward.scan().add(each);
            }
        }
    }

    private SourceRead read(int maxBytes) {
        TopicShape settings = topic;
        if (!settings.isCompacted()) {
            return SourceCluster.readSameHistory(source, name, next, epochBefore, maxBytes);
        }
        tombstones.beforeRead(settings.deleteRetentionMillis());
        SourceRead read = source.readSource(name, next, epochBefore, maxBytes);
        List<StoredBatch> batches =
                read.batches().stream().map(SourceBatch::batch).toList();
        if (tombstones.mayHaveMissed(batches, next, settings.deleteRetentionMillis())) {
            rules.losses().missedTombstones(name, Instant.ofEpochMilli(tombstones.syncedMillis()));
            tombstones.accept();
        }
        return read;
    }

    /** Writes batches into the copy as far as the next cleaning, and returns those. */
    private List<StoredBatch> write(List<StoredBatch> batches, Consumer<List<StoredBatch>> writer) {
        // The erasure of a key cleans an indexed log.
        boolean cleans = (rules.compactsTarget() && topic.isCompacted() && copyIsCompacted)
                || (topic.isIndexed() && (rules.compactsTarget() || !copyIsCompacted));
        int pause = cleans ? cleaning.pauseIndex(batches) : batches.size();
        List<StoredBatch> written = batches.subList(0, pause);
        long copied = target.checkpoint().recordsEnd();
        writeInDoubt = true;
        writer.accept(written);
        writeInDoubt = false;
        rules.copied()
                .accept(written.stream()
                        .filter(batch -> !batch.control() && batch.offset() >= copied)
                        .mapToLong(batch -> batch.from(next).records())
                        .sum());
        if (pause < batches.size()) {
            cleaning.pauseAt(batches.get(pause));
        }
        return written;
    }

    /** Begins with the last record that was copied, so that the target sees whether the source still has it. */
    private void locate() {
        target.catchUp();
        Checkpoint copied = target.checkpoint();
        ListedOffset ends = source.ends(name);
        if (ends.highWatermark() < Math.max(stagedEnd, copied.recordsEnd())) {
            throw CopyFailures.otherHistory(name);
        }
        // What the source has deleted may be staged.
        long kept = ends.logStart() > copied.done() ? staging.findEnd() : 0;
        long done = Math.max(kept, copied.done());
        if (ends.logStart() > done) {
            skippedTo = ends.logStart();
            // The next cut has the output of the records that Kafka Streams has purged.
            if (done > 0 && !topic.isRepartition()) {
                rules.losses().lost(name, done, ends.logStart());
            }
        }
        if (copied.recordsEnd() == 0) {
            cleaning.skipTo(ends.highWatermark());
        }
        if (kept > copied.done()) {
            staging.write(List.of(LogCut.gap(ends.logStart(), ends.logStart())), topic.partitions());
            stagedEnd = ends.logStart();
        } else {
            target.startAt(ends.logStart());
            stagedEnd = 0;
        }
        next = Math.max(ends.logStart(), copied.recordsEnd() - 1);
        epochBefore = UNKNOWN;
    }
}
