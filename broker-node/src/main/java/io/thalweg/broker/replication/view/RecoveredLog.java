package io.thalweg.broker.replication.view;

import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import java.util.List;

/**
 * A replica's log as the store recovered it; everything in it is durable.
 *
 * @param watermarkEpoch leader epoch in which the high watermark was learned, 0 if that is not known
 * @param chain chain hash of everything below {@code logEnd}
 * @param epochs in ascending order, from the one in force at the log start
 * @param tail every batch in [highWatermark, logEnd), in order; only their headers are looked at
 * @param lastAppendTimeMillis append time of the last batch, 0 if there is none: no later one may be before it
 * @param stored whether the store has valid producer rows for this log, as of {@code highWatermark}
 * @param unsyncedAcks as last stored by SetUnsyncedAcks
 * @param incomplete whether the log began again in a compacted partition, and still lacks the clean section
 * @param adoptedEpoch as last stored by StoreAdoptedEpoch, 0 for none
 */
public record RecoveredLog(
        long logStart,
        long highWatermark,
        long watermarkEpoch,
        long logEnd,
        long chain,
        List<EpochOffset> epochs,
        List<RecordBatch> tail,
        long lastAppendTimeMillis,
        boolean stored,
        boolean unsyncedAcks,
        LogCondition condition,
        boolean incomplete,
        long adoptedEpoch) {
    public RecoveredLog {
        epochs = List.copyOf(epochs);
        tail = List.copyOf(tail);
    }

    /** A log in which nothing was ever appended. */
    public static RecoveredLog empty() {
        return new RecoveredLog(0, 0, 0, 0, 0, List.of(), List.of(), 0, false, false, LogCondition.WHOLE, false, 0);
    }

    /** A log of which only the damage counts. */
    public static RecoveredLog unreadable() {
        return new RecoveredLog(
                0, 0, 0, 0, 0, List.of(), List.of(), 0, false, false, LogCondition.UNREADABLE, false, 0);
    }
}
