package io.thalweg.broker.log;

import io.thalweg.broker.record.LogId;

/** Lets the caller of {@link LogStore#reclaim(ReclaimControl)} slow the pass down or end it. */
public interface ReclaimControl {
    /** Runs a pass to its end at full speed. Its clock stands still. */
    ReclaimControl UNLIMITED = new ReclaimControl() {};

    /** How much of a log is kept; {@link Long#MAX_VALUE} for no limit. It never decides what is deleted. */
    record Retention(long millis, long bytes) {
        public static final Retention UNLIMITED = new Retention(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** Returns the settings of a log, which tell how long its batches live before it has lost any. */
    default Retention retention(LogId log) {
        return Retention.UNLIMITED;
    }

    /** Returns the wall clock in milliseconds since the epoch. */
    default long nowMillis() {
        return 0;
    }

    /**
     * Called between two steps of a pass, while the store holds no lock that writers need.
     *
     * @param mayPause whether the work competes with writers and is not urgent
     * @return false if the pass must end now
     */
    default boolean betweenSteps(boolean mayPause) {
        return true;
    }

    /** Returns whether the pass may begin to copy another group of files. The next pass does what is left. */
    default boolean hasTimeLeft() {
        return true;
    }
}
