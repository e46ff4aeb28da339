package io.thalweg.broker.runtime.tier;

/** When a listing is due: periodically, and at growing intervals after an event that a late PUT may follow. */
final class SweepTimer {

    private static final int FIRST_REPEAT_PASSES = 240;
    private static final int GROWTH = 16;

    private final long passMillis;
    private final long periodPasses;
    private long delayPasses;
    private long dueMillis = Long.MIN_VALUE;

    /** The first listing is due at once. */
    SweepTimer(long passMillis, long periodPasses) {
        this.passMillis = passMillis;
        this.periodPasses = periodPasses;
        this.delayPasses = periodPasses;
    }

    void trigger() {
        dueMillis = Long.MIN_VALUE;
        delayPasses = FIRST_REPEAT_PASSES;
    }

    void repeatSoon(long nowMillis) {
        dueMillis = Math.min(dueMillis, nowMillis + FIRST_REPEAT_PASSES * passMillis);
    }

    /** Returns whether a listing is due, and if so schedules the next one. */
    boolean take(long nowMillis) {
        if (nowMillis < dueMillis) {
            return false;
        }
        dueMillis = nowMillis + delayPasses * passMillis;
        delayPasses = Math.min(delayPasses * GROWTH, periodPasses);
        return true;
    }
}
