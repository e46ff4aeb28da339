package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.MissingSegments;
import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.metadata.model.Partition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the listings of one led partition have found to be missing. For one thread at a time. */
final class DamageScan {
    private static final Logger LOG = LoggerFactory.getLogger(DamageScan.class);
    private static final long RECHECK_PASSES = 600;
    private static final long SCAN_PASSES = TierSweeper.PERIOD_PASSES / 7;

    /** The multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final long passMillis;
    private long nextScanMillis;
    private long nextRecheckMillis;
    private @Nullable DamagedSegment damage;

    /** The first scan is due at an arbitrary time of the next day, so elections neither add scans nor prevent them. */
    DamageScan(Partition partition, long passMillis, long nowMillis) {
        this.passMillis = passMillis;
        long term = ((long) partition.uid().value() << Integer.SIZE)
                + partition.leaderEpoch().value();
        nextScanMillis = nowMillis + ((term * GOLDEN_RATIO) >>> Integer.SIZE) % SCAN_PASSES * passMillis;
    }

    /** A listing has covered the whole prefix. */
    void onCompleteListing(long nowMillis) {
        nextScanMillis = nowMillis + SCAN_PASSES * passMillis;
    }

    /** Whether a day has passed since the last complete listing, or its finding has been resolved. */
    boolean isDue(SweepStep step, Partition partition) {
        return !partition.tier().isEmpty() && step.nowMillis() >= nextScanMillis;
    }

    void compare(SweepStep step, Partition partition, String afterKey, TierGarbage.Progress page) {
        DamagedSegment found = segments(step, partition).lastIn(afterKey, page);
        if (found != null) {
            LOG.warn("{} Check the bucket's lifecycle rules, and run `thalweg backup verify`", found.problem());
            damage = found;
            nextRecheckMillis = step.nowMillis() + RECHECK_PASSES * passMillis;
        }
    }

    /** Reads a damaged segment again every five minutes, and returns whether that was due. */
    boolean recheck(SweepStep step, Partition partition) {
        if (damage == null || step.nowMillis() < nextRecheckMillis) {
            return false;
        }
        damage = segments(step, partition).recheck(damage);
        nextRecheckMillis = step.nowMillis() + RECHECK_PASSES * passMillis;
        nextScanMillis = damage == null ? Long.MIN_VALUE : nextScanMillis;
        return true;
    }

    /** The last damaged segment, as a new object after each check. */
    @Nullable
    DamagedSegment damage() {
        return damage;
    }

    private static MissingSegments segments(SweepStep step, Partition partition) {
        return new MissingSegments(step.garbage().store(), step.garbage().keys(), partition.uid(), partition.tier());
    }
}
