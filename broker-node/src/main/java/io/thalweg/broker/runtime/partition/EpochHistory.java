package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.runtime.access.EpochEnd;
import java.util.List;

/**
 * Which leader epoch wrote which offsets of a log. Immutable, so that readers on any thread see one state of it.
 *
 * @param entries in ascending order
 * @param recoveryEpoch the last recovery, 0 for none; only records of earlier epochs can have been lost
 */
record EpochHistory(List<EpochOffset> entries, long recoveryEpoch) {
    /** No epoch is known at that offset. */
    static final long UNKNOWN = -1;

    EpochHistory {
        entries = List.copyOf(entries);
    }

    EpochHistory(List<EpochOffset> entries) {
        this(entries, 0);
    }

    /** Whether a recovery may have truncated the epoch below the first entry. */
    boolean mayEndEarlier(long epoch) {
        return epoch < recoveryEpoch
                && (entries.isEmpty() || epoch < entries.get(0).epoch());
    }

    /** Whether a recovery may have lost a position, because the entries do not confirm it. */
    boolean mayHaveLost(long offset, long positionEpoch) {
        return positionEpoch < recoveryEpoch
                && epochAt(offset) != positionEpoch
                && epochAt(offset - 1) != positionEpoch;
    }

    /** An epoch from before the first entry ends where that begins. */
    EpochEnd endOf(long epoch, long logEnd) {
        long found = epoch;
        for (EpochOffset entry : entries) {
            if (entry.epoch() > epoch) {
                return new EpochEnd(found, entry.firstOffset());
            }
            found = entry.epoch();
        }
        return new EpochEnd(found, logEnd);
    }

    /** Epoch of the batch that holds an offset, or {@link #UNKNOWN} below the first entry. */
    long epochAt(long offset) {
        for (int i = entries.size() - 1; i >= 0; i--) {
            if (entries.get(i).firstOffset() <= offset) {
                return entries.get(i).epoch();
            }
        }
        return UNKNOWN;
    }
}
