package io.thalweg.cli.copy.schedule;

import org.jspecify.annotations.Nullable;

/**
 * A unit of work that the scheduler hands out.
 *
 * @param lane null if the step concerns the whole copy
 * @param failures how many steps of the lane have failed in a row
 */
public record CopyStep<L>(CopyPhase phase, @Nullable L lane, long beganMillis, int failures) {
    private static final long SLOW_MILLIS = 3_000;

    /** Whether a failure at this time has kept a thread for long, as when a log waits for replicas. */
    public boolean isSlow(long nowMillis) {
        return nowMillis - beganMillis > SLOW_MILLIS;
    }
}
