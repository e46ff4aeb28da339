package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.TargetLog;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Has the target cleaned where the source was cleaned. The source's cleaning appears as a gap in its offsets. The
 * mirror pauses there, so that the target's cleaning takes these offsets and no record is shifted. For one thread at a
 * time.
 *
 * <p>The mirror repeats {@code CopyBatches} with {@code compact} until the target's cleaning has ended, for at most a
 * minute. The target cleans at half its dirty ratio and writes parts of twice the size, so its cleaning normally fits
 * into the gap. If the source was written during its cleaning, the gap is split, and some records are shifted until the
 * rest of the gap absorbs the difference. A new copy is not cleaned. Rebuilt batches keep their source offsets.
 */
final class TargetCleaning {
    /** After this time the mirror continues, and the cleaning shifts the records that are copied meanwhile. */
    private static final long MAX_PAUSE_MILLIS = 60_000;

    /** One cleaning of a busy source leaves many gaps. A mirror that is behind does not pause at each. */
    private static final long MIN_INTERVAL_MILLIS = 5_000;

    private final TargetLog target;
    private final LongSupplier wallMillis;

    /** Gaps that end at or below this source offset cause no cleaning. */
    private long handledTo;

    private boolean waiting;
    private long beganMillis;
    private long endedMillis = Long.MIN_VALUE / 2;

    TargetCleaning(TargetLog target, LongSupplier wallMillis) {
        this.target = target;
        this.wallMillis = wallMillis;
    }

    /** A new copy of the source up to this offset is as clean as the source. */
    void skipTo(long sourceOffset) {
        handledTo = Math.max(handledTo, sourceOffset);
    }

    /** Returns the index of the gap at which to pause, or the number of batches. */
    int pauseIndex(List<StoredBatch> batches) {
        boolean rested = Math.abs(wallMillis.getAsLong() - endedMillis) >= MIN_INTERVAL_MILLIS;
        long unusedFrom = Math.max(handledTo, target.checkpoint().targetEnd());
        for (int index = 0; index < batches.size(); index++) {
            StoredBatch batch = batches.get(index);
            boolean isGap = batch.control() && batch.sourceOffset() >= 0;
            if (isGap && batch.nextOffset() > unusedFrom && (rested || index == batches.size() - 1)) {
                return index;
            }
        }
        return batches.size();
    }

    /** Everything before this gap is copied. */
    void pauseAt(StoredBatch gap) {
        handledTo = gap.nextOffset();
        waiting = true;
        beganMillis = wallMillis.getAsLong();
    }

    /** Asks the target, if the mirror is pausing. Returns whether the pause continues. */
    boolean poll() {
        if (waiting && (!target.compact() || Math.abs(wallMillis.getAsLong() - beganMillis) >= MAX_PAUSE_MILLIS)) {
            target.catchUp();
            waiting = false;
            endedMillis = wallMillis.getAsLong();
        }
        return waiting;
    }
}
