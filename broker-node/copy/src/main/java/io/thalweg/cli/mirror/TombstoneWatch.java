package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TombstoneRule;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.copy.SourceRead;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Notices when the source may have removed a tombstone before the mirror copied it, by the {@link TombstoneRule}. For
 * one thread at a time.
 */
final class TombstoneWatch {
    private static final long NONE = -1;
    private static final long MAX_MARK_INTERVAL_MILLIS = 10_000;
    private static final int MARKS_PER_WINDOW = 4;

    /** Long, because a leader without a lease makes the client ask other brokers, which may hang. */
    private static final long MAX_RETRY_INTERVAL_MILLIS = 600_000;

    private final StoredLogs source;
    private final LogName name;
    private final TargetLog target;
    private final BooleanSupplier hasStaged;
    private final LongSupplier wallMillis;

    /** The source's high watermark at {@link #markMillis}, until the copy has reached it. */
    private long mark = NONE;

    private List<TargetLog> ancestors = List.of();
    private long markMillis;
    private long maxIntervalMillis = MAX_MARK_INTERVAL_MILLIS;

    /** The source's high watermark at the start of the copy. While it stays there, no cleaning has happened since. */
    private long unchangedAt = NONE;

    TombstoneWatch(
            StoredLogs source, LogName name, TargetLog target, BooleanSupplier hasStaged, LongSupplier wallMillis) {
        this.hasStaged = hasStaged;
        this.source = source;
        this.name = name;
        this.target = target;
        this.wallMillis = wallMillis;
    }

    /**
     * For the child of a split, before the first read. Its tombstones also delete the values in the copies of its
     * ancestors, so an empty copy is only as recent as those.
     *
     * @param absentMillis the child did not exist before this time, if that is known
     */
    void inherit(List<TargetLog> copies, long absentMillis) {
        ancestors = copies;
        if (lacksRecords()) {
            copies.stream()
                    .map(TargetLog::checkpoint)
                    .filter(copy -> copy.recordsEnd() > 0)
                    .forEach(copy ->
                            target.syncedAt(Math.min(syncedMillis(), Math.min(absentMillis, syncedMillis(copy)))));
        }
    }

    /** Advances the sync time. To be called before each read. */
    void beforeRead(long retentionMillis) {
        Checkpoint reached = target.checkpoint();
        if (mark != NONE && reached.done() >= mark) {
            target.syncedAt(markMillis);
            mark = NONE;
        }
        long now = wallMillis.getAsLong();
        if (isEmpty()) {
            target.syncedAt(now);
        }
        long interval = Math.min(maxIntervalMillis, TombstoneRule.windowMillis(retentionMillis) / MARKS_PER_WINDOW);
        if (mark == NONE && Math.abs(now - markMillis) >= interval) {
            try {
                mark = source.ends(name).highWatermark();
            } catch (RetriableException e) {
                if (isEmpty()) {
                    throw e;
                }
                // Without a metadata quorum, a leader serves records but not its end. The sync time stands still.
                markMillis = wallMillis.getAsLong();
                maxIntervalMillis = MAX_RETRY_INTERVAL_MILLIS;
                return;
            }
            markMillis = now;
            maxIntervalMillis = MAX_MARK_INTERVAL_MILLIS;
            boolean inTime = isEmpty() || !TombstoneRule.mayHaveExpired(syncedMillis(), now, retentionMillis);
            unchangedAt = lacksRecords() && inTime ? mark : NONE;
        }
    }

    /** Whether a tombstone may be missing before or in these batches, which were read from an offset. */
    boolean mayHaveMissed(List<StoredBatch> batches, long offset, long retentionMillis) {
        Checkpoint reached = target.checkpoint();
        if (isEmpty() || !TombstoneRule.mayHaveExpired(syncedMillis(), wallMillis.getAsLong(), retentionMillis)) {
            return false;
        }
        long expected = Math.max(offset, reached.done());
        for (StoredBatch batch : batches) {
            if (batch.nextOffset() > expected && batch.isCompactedFrom(expected)) {
                ListedOffset ends = source.ends(name);
                boolean endsWithOpenTransaction = ends.offset() < ends.highWatermark();
                return ends.highWatermark() != unchangedAt && (endsWithOpenTransaction || hasRecordFrom(expected));
            }
            expected = Math.max(expected, batch.nextOffset());
        }
        return false;
    }

    /** The operator accepts what may be missing so far. */
    void accept() {
        target.syncedAt(wallMillis.getAsLong());
        mark = NONE;
    }

    /** A checkpoint of 0.2.0 has no sync time. Whatever the copy lacks was appended after its last record. */
    long syncedMillis() {
        return syncedMillis(target.checkpoint());
    }

    private static long syncedMillis(Checkpoint reached) {
        return reached.syncedMillis() == 0 ? reached.appendTime() : reached.syncedMillis();
    }

    /**
     * Compaction keeps the last record of a log, or a gap with its append time. So a hole that neither follows held
     * only control batches.
     */
    private boolean hasRecordFrom(long offset) {
        SourceRead first = source.readSource(name, offset, NONE, 0);
        List<StoredBatch> batches =
                first.batches().stream().map(SourceBatch::batch).toList();
        if (batches.stream().anyMatch(batch -> batch.appendTime() > 0 && batch.offset() < first.compactedEnd())) {
            return true;
        }
        while (!batches.isEmpty() && batches.stream().allMatch(StoredBatch::control)) {
            batches = source.read(name, batches.get(batches.size() - 1).nextOffset(), NONE);
        }
        return !batches.isEmpty();
    }

    /** Whether the target has no value that a tombstone of this log could delete. */
    private boolean isEmpty() {
        return lacksRecords()
                && ancestors.stream().allMatch(copy -> copy.checkpoint().recordsEnd() == 0);
    }

    private boolean lacksRecords() {
        return target.checkpoint().recordsEnd() == 0 && !hasStaged.getAsBoolean();
    }
}
