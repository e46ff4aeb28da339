package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import java.util.List;

/**
 * The records that one request has locked.
 *
 * @param parts in offset order; empty if no record is available
 */
public record Acquired(long stateEpoch, long ownerEpoch, long leaderEpoch, int lockMillis, List<Part> parts) {

    /** Locked records with their content. Nobody modifies the buffers. */
    public sealed interface Part {}

    /**
     * One record. Its time is the timestamp that a consumer sees.
     *
     * @param attempt the number of failed deliveries plus one
     * @param suspect whether the record may have crashed its workers
     */
    public record Single(long offset, int deliveryCount, int attempt, boolean suspect, PlainRecord record)
            implements Part {
        /** A record whose earlier deliveries have all failed. */
        public Single(long offset, int deliveryCount, PlainRecord record) {
            this(offset, deliveryCount, deliveryCount, false, record);
        }
    }

    /** A stored batch without missing offsets, all of whose records are locked. Only for members. */
    public record WholeBatch(RecordBatch batch, int deliveryCount) implements Part {}
}
