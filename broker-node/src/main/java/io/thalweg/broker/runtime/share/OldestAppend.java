package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.OptionalLong;

/**
 * The append time of a scheduled group's first unfinished record. Retention counts from that time, but the stored state
 * has only the due time. Thread-safe.
 */
final class OldestAppend {
    private record Known(long offset, long appendMillis) {}

    private volatile Known last = new Known(-1, 0);

    /** Returns 0 if the record cannot be read because object storage is slow or fails. Runs on a reader thread. */
    long ageMillis(
            PartitionAccess partitions, PartitionId partition, long offset, ShareSettings settings, long nowMillis) {
        Known known = last;
        if (known.offset() == offset) {
            return nowMillis - known.appendMillis();
        }
        var outcome = LoadPending.check(partitions.read(
                partition, offset, OptionalLong.empty(), 1, ByteBuffer::allocate, RecordSource.modeOf(settings)));
        if (outcome instanceof Outcome.Found<CommittedBatches> found) {
            for (ByteBuffer buffer : found.value().batches()) {
                for (RecordBatch batch : RecordBatches.of(buffer)) {
                    if (batch.baseOffset() <= offset) {
                        last = new Known(offset, batch.appendTimeMillis());
                        return nowMillis - batch.appendTimeMillis();
                    }
                }
            }
        }
        return 0;
    }
}
