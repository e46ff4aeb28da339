package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.log.RetentionLimits;

/**
 * The time of one pass.
 *
 * @param earliestMillis the earliest that the wall clock time can be
 * @param latestAppendMillis a later append time comes from a wrong clock
 */
public record PassTime(long monotonicMillis, long earliestMillis, long latestAppendMillis) {

    /** The limits for a retention time and size, each of which is negative if it is unlimited. */
    RetentionLimits limits(long millis, long bytes) {
        long keepBytes = bytes < 0 ? Long.MAX_VALUE : bytes;
        return millis < 0
                ? RetentionLimits.bySize(keepBytes)
                : new RetentionLimits(earliestMillis - millis, latestAppendMillis, keepBytes);
    }
}
