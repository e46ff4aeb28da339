package io.thalweg.cli.record;

import java.time.Duration;

/**
 * How long nothing has come, in the time that this process looked. Between two looks a second counts at most: a process
 * that was stopped, as with Ctrl-Z, or whose machine slept, cannot tell what it missed. Not thread-safe.
 */
final class Silence {
    private static final long MOST_PER_LOOK_NANOS = Duration.ofSeconds(1).toNanos();

    private final long limitNanos;
    private long lookedNanos;
    private long silentNanos;

    /** @param limit how long it may last */
    Silence(Duration limit, long nowNanos) {
        this.limitNanos = limit.toNanos();
        this.lookedNanos = nowNanos;
    }

    /** Something came. */
    void end(long nowNanos) {
        lookedNanos = nowNanos;
        silentNanos = 0;
    }

    /** Nothing came since the last look. */
    void goOn(long nowNanos) {
        silentNanos += Math.min(nowNanos - lookedNanos, Math.min(MOST_PER_LOOK_NANOS, limitNanos / 2));
        lookedNanos = nowNanos;
    }

    boolean isTooLong() {
        return silentNanos > limitNanos;
    }
}
