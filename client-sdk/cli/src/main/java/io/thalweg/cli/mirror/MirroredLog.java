package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reads one log of the source from where its copy ends. For one thread at a time. */
final class MirroredLog {

    private static final long UNKNOWN = -1;

    /**
     * What all logs of a mirror share.
     *
     * @param compactsTarget whether the target of a compacted topic is cleaned too
     */
    record Rules(
            Losses losses,
            boolean compactsTarget,
            LongSupplier wallMillis,
            Consumer<String> notes,
            TransferSizes reads) {}

    private final StoredLogs source;
    private final LogName name;
    private final TargetLog target;
    private final Rules rules;
    private final TombstoneWatch tombstones;
    private final TargetCleaning cleaning;
    private final TransferSizes.OfLog reads;
    private volatile TopicShape topic;
    private @Nullable SchemaGate schemas;
    private long next = UNKNOWN;
    private long epochBefore = UNKNOWN;
    private boolean compacted;
    private long copiedRecords;

    /** Whether the target may have more than its checkpoint says, because a write has failed. */
    private boolean writeInDoubt;

    MirroredLog(StoredLogs source, TopicShape topic, int partition, TargetLog target, Rules rules) {
        this.source = source;
        this.topic = topic;
        this.name = topic.log(partition);
        this.target = target;
        this.rules = rules;
        this.reads = rules.reads().forLog();
        this.tombstones = new TombstoneWatch(source, name, target, rules.wallMillis());
        this.cleaning = new TargetCleaning(target, rules.wallMillis());
        if (topic.isCompacted()
                && target.checkpoint().recordsEnd() == 0
                && target.checkpoint().syncedMillis() == 0) {
            target.syncedAt(rules.wallMillis().getAsLong());
        }
    }

    /** The settings of the source's topic have changed; from any thread. */
    void alter(TopicShape altered) {
        topic = altered;
    }

    /** From now on, a record is written only after its schema. */
    void waitFor(SchemaGate.Registry registry) {
        schemas = new SchemaGate(registry, () -> source.ends(name).highWatermark());
    }

    LogName name() {
        return name;
    }

    /** The source offset that is read next; it also advances over aborted records. */
    long position() {
        return next;
    }

    /** Copies all that was acknowledged before this call, or the newer records for which compaction has removed it. */
    void copyToEnd(LongConsumer records) {
        int rounds = 0;
        do {
            SourceCluster.requireAheadOfCompaction(name, rounds++);
            compacted = false;
            long began = rules.wallMillis().getAsLong();
            long end = SourceCluster.acknowledged(source, name, rules.notes()).offset();
            while (next < end) {
                records.accept(step());
                if (cleaning.isWaiting()) {
                    target.awaitGrowth();
                }
            }
            if (topic.isCompacted()) {
                target.syncedAt(began);
            }
        } while (compacted);
    }

    /** Copies some batches, and returns how many new records they have. After a failure it may be called again. */
    long step() {
        if (writeInDoubt) {
            target.catchUp();
            writeInDoubt = false;
        }
        if (next == UNKNOWN) {
            locate();
        }
        if (cleaning.poll()) {
            return 0;
        }
        long before = copiedRecords;
        reads.run(this::copy);
        return copiedRecords - before;
    }

    /** Returns the batches that the target now has. */
    private List<StoredBatch> copy(int maxBytes) {
        List<StoredBatch> batches;
        try {
            batches = read(maxBytes);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            next = UNKNOWN;
            return List.of();
        }
        if (schemas != null) {
            batches = schemas.admit(batches);
        }
        int pause = rules.compactsTarget() && topic.isCompacted() ? cleaning.pauseIndex(batches) : batches.size();
        copiedRecords += write(batches.subList(0, pause));
        if (pause < batches.size()) {
            cleaning.pauseAt(batches.get(pause));
            cleaning.poll();
        }
        return batches.subList(0, pause);
    }

    private List<StoredBatch> read(int maxBytes) {
        TopicShape settings = topic;
        if (!settings.isCompacted()) {
            return SourceCluster.readSameHistory(source, name, next, epochBefore, maxBytes);
        }
        tombstones.beforeRead(settings.deleteRetentionMillis());
        List<StoredBatch> batches = source.read(name, next, epochBefore, maxBytes);
        if (tombstones.mayHaveMissed(batches, next, settings.deleteRetentionMillis())) {
            rules.losses().missedTombstones(name, Instant.ofEpochMilli(tombstones.syncedMillis()));
            tombstones.accept();
        }
        return batches;
    }

    private long write(List<StoredBatch> batches) {
        long copied = target.checkpoint().recordsEnd();
        writeInDoubt = true;
        target.write(batches);
        writeInDoubt = false;
        long records = 0;
        for (StoredBatch batch : batches) {
            records += batch.control() || batch.offset() < copied
                    ? 0
                    : batch.from(next).records();
            compacted |= batch.isCompactedFrom(next);
            next = batch.nextOffset();
            epochBefore = batch.leaderEpoch();
        }
        return records;
    }

    /** Begins with the last record that was copied, so that the target sees whether the source still has it. */
    private void locate() {
        target.catchUp();
        Checkpoint reached = target.checkpoint();
        ListedOffset ends = source.ends(name);
        if (ends.highWatermark() < reached.recordsEnd()) {
            throw CopyFailures.otherHistory(name);
        }
        if (reached.done() > 0 && ends.logStart() > reached.done()) {
            rules.losses().lost(name, reached.done(), ends.logStart());
        }
        if (reached.recordsEnd() == 0) {
            cleaning.skipTo(ends.highWatermark());
        }
        target.startAt(ends.logStart());
        next = Math.max(ends.logStart(), reached.recordsEnd() - 1);
        epochBefore = UNKNOWN;
    }
}
