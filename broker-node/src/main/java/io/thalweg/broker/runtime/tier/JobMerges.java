package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.JobSegment;
import io.thalweg.broker.tier.TierExpiry;

/** Decides when the leader of one partition tries a {@link JobSegment}. For the thread of the pass. */
final class JobMerges {
    private final TierSettings settings;
    private long nextMillis = Long.MIN_VALUE;
    private long releasedEarlier;
    private boolean held;

    JobMerges(TierSettings settings) {
        this.settings = settings;
    }

    /** Whether expired records stay behind jobs. They are then uploaded, even if the topic usually is not. */
    boolean isHeld() {
        return held;
    }

    void setHeld(boolean value) {
        held = value;
    }

    boolean isDue(TierExpiry expiry, long nowMillis) {
        return held && nowMillis >= nextMillis && expiry.jobs().isKnown();
    }

    /**
     * Returns the offset up to which this attempt may merge: the stored start at the previous one. No repair needs
     * those segments, and a catalog has had time to list them for an undo.
     */
    long begin(long storedStart, long nowMillis) {
        long end = releasedEarlier;
        releasedEarlier = storedStart;
        nextMillis = nowMillis + settings.repairMillis();
        return end;
    }
}
