package io.thalweg.broker.membership;

import java.util.concurrent.TimeUnit;

/**
 * The promise of the metadata leader that nobody else was made leader in this broker's place until the lease ends. It
 * counts from the sending of the heartbeat that was answered. Two clocks must agree that it lasts, so that a process
 * that was suspended, on either clock, does not believe in an old lease. Protects only how recent an answer is, never
 * data. Immutable.
 *
 * @param fromNanos monotonic time of sending
 * @param fromWallMillis wall time of sending
 * @param lengthMillis how long it lasts; 0 for no lease
 */
public record Lease(long fromNanos, long fromWallMillis, long lengthMillis) {

    /** No lease. */
    public static final Lease NONE = new Lease(0, 0, 0);

    private static final long MOST_BACKWARD_STEP_MILLIS = 500;

    /** Returns the part of this lease that a leader with that session timeout honors. It keeps its grace period. */
    Lease limitedTo(long sessionTimeoutMillis) {
        return lengthMillis > sessionTimeoutMillis
                ? new Lease(fromNanos, fromWallMillis, sessionTimeoutMillis * 9 / 10)
                : this;
    }

    /** Returns whether the lease was granted, and has been over for less than that long by the monotonic clock. */
    public boolean isWithinGrace(long nowNanos, long graceMillis) {
        return lengthMillis > 0 && TimeUnit.NANOSECONDS.toMillis(nowNanos - fromNanos) < lengthMillis + graceMillis;
    }

    /** Returns whether the lease holds at that time on both clocks. */
    public boolean holds(long nowNanos, long nowWallMillis) {
        long monotonic = TimeUnit.NANOSECONDS.toMillis(nowNanos - fromNanos);
        long wall = nowWallMillis - fromWallMillis;
        return monotonic < lengthMillis && wall < lengthMillis && wall >= -MOST_BACKWARD_STEP_MILLIS;
    }
}
