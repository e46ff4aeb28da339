package io.thalweg.broker.replication;

import io.thalweg.broker.record.BatchSeed;

/**
 * Decides when a replica stores its positions and producer rows: after a period without appends, and every
 * {@link #BUSY_PERIODS} periods while appends continue. Each partition has its own phase in that interval, so that
 * partitions that became busy together do not write their rows in the same turn.
 */
final class PersistTimer {
    private static final int BUSY_PERIODS = 10;

    /** 2^64 divided by the golden ratio. Its consecutive multiples are evenly distributed. */
    private static final long SPREAD = 0x9e3779b97f4a7c15L;

    private final long periodMillis;
    private final long phaseMillis;
    private long quietAtMillis;
    private long deadlineMillis;

    PersistTimer(BatchSeed seed, long periodMillis) {
        long hash = ((seed.topicIdHigh() ^ seed.topicIdLow()) + seed.partition()) * SPREAD;
        this.periodMillis = periodMillis;
        this.phaseMillis = Math.multiplyHigh(hash, BUSY_PERIODS * periodMillis);
    }

    void appended(long nowMillis) {
        quietAtMillis = nowMillis + periodMillis;
    }

    boolean isDue(long nowMillis) {
        return nowMillis >= Math.min(quietAtMillis, deadlineMillis);
    }

    void persisted(long nowMillis) {
        long intervalMillis = BUSY_PERIODS * periodMillis;
        quietAtMillis = nowMillis + periodMillis;
        deadlineMillis = nowMillis + intervalMillis - Math.floorMod(nowMillis - phaseMillis, intervalMillis);
    }
}
