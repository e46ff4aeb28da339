package io.thalweg.broker.log;

/** Lets the caller of {@link LogStore#reclaim(ReclaimControl)} slow the pass down or end it. */
public interface ReclaimControl {
    /** Runs a pass to its end at full speed. Its clock stands still. */
    ReclaimControl UNLIMITED = new ReclaimControl() {};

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
