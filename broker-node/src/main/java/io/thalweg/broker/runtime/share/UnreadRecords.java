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
 */
record UnreadRecords(long count, OptionalLong firstDueMillis) {
    private static final int READ_BYTES = 32 << 10;

    /** Limits the search behind aborted batches and batches that are not due. */
    private static final int MAX_READS = 32;

    /** Reads only the headers of batches, and takes a batch's first record for all. Runs on a reader thread. */
    static UnreadRecords from(
            PartitionAccess partitions, PartitionId partition, long position, ShareSettings settings, long nowMillis) {
        long count = partitions.recordsFrom(partition, position).orElseThrow(Refusals::notLeader);
        long offset = position;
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
                                oldest == null ? nowMillis : oldest.times().minAppendMillis()));
            }
            if (!(outcome instanceof Outcome.Found<CommittedBatches> found)
                    || found.value().nextOffset() <= offset) {
                break;
            }
            long dueMillis = earliestDueMillis(found.value(), settings.scheduled());
            if (dueMillis <= nowMillis) {
                return new UnreadRecords(count, OptionalLong.of(dueMillis));
            }
            offset = found.value().nextOffset();
        }
        return new UnreadRecords(count, OptionalLong.empty());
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
}
