package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The records from a group's read position on.
 *
 * @param firstDueMillis when the first due one became due; empty if none was found
 * @param minRetentionMillis the retention that the examined records need; 0 unless the group is scheduled
 */
record UnreadRecords(long count, OptionalLong firstDueMillis, long minRetentionMillis) {
    private static final int READ_BYTES = 32 << 10;

    /** Limits the search behind aborted batches and batches that are not due. */
    private static final int MAX_READS = 32;

    /** Reads only the headers of batches, and takes a batch's first record for all. Runs on a reader thread. */
    static UnreadRecords from(
            PartitionAccess partitions, PartitionId partition, long position, ShareSettings settings, long nowMillis) {
        long count = partitions.recordsFrom(partition, position).orElseThrow(Refusals::notLeader);
        long offset = position;
        long retentionMillis = 0;
        for (int reads = 0; count > 0 && reads < MAX_READS; reads++) {
            Outcome<CommittedBatches> outcome = LoadPending.check(partitions.read(
                    partition,
                    offset,
                    OptionalLong.empty(),
                    READ_BYTES,
                    ByteBuffer::allocate,
                    RecordSource.modeOf(settings)));
            if (outcome instanceof Outcome.Refused<CommittedBatches> refused
                    && refused.refusal() instanceof Refusal.ByTier) {
                // Alerts and the retention guard depend on the age, so it must not be underestimated.
                TierSegment oldest = partitions.tier(partition).first();
                return new UnreadRecords(
                        count,
                        OptionalLong.of(
                                oldest == null ? nowMillis : oldest.times().minAppendMillis()),
                        retentionMillis);
            }
            if (!(outcome instanceof Outcome.Found<CommittedBatches> found)
                    || found.value().nextOffset() <= offset) {
                break;
            }
            if (settings.scheduled()) {
                retentionMillis = Math.max(retentionMillis, neededMillis(found.value(), position, nowMillis));
            }
            long dueMillis = earliestDueMillis(found.value(), settings.scheduled());
            if (dueMillis <= nowMillis) {
                return new UnreadRecords(count, OptionalLong.of(dueMillis), retentionMillis);
            }
            offset = found.value().nextOffset();
        }
        return new UnreadRecords(count, OptionalLong.empty(), retentionMillis);
    }

    UnreadRecords needing(long retentionMillis) {
        return new UnreadRecords(count, firstDueMillis, Math.max(minRetentionMillis, retentionMillis));
    }

    private static long earliestDueMillis(CommittedBatches read, boolean scheduled) {
        long earliest = Long.MAX_VALUE;
        for (ByteBuffer buffer : read.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                if (!batch.isControl()) {
                    long createdMillis = Math.min(batch.baseCreateTimeMillis(), batch.maxCreateTimeMillis());
                    long dueMillis = Math.max(batch.appendTimeMillis(), scheduled ? createdMillis : Long.MIN_VALUE);
                    earliest = Math.min(earliest, dueMillis);
                }
            }
        }
        return earliest;
    }

    private static long neededMillis(CommittedBatches read, long position, long nowMillis) {
        long needed = 0;
        for (ByteBuffer buffer : read.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                if (!batch.isControl()) {
                    // The latest record of a batch that is partly read may be finished.
                    long dueMillis = batch.baseOffset() < position ? nowMillis : batch.maxCreateTimeMillis();
                    needed = Math.max(needed, Math.max(nowMillis, dueMillis) - batch.appendTimeMillis());
                }
            }
        }
        return needed;
    }
}
