package io.thalweg.broker.log;

/**
 * What a log may lose by age and size.
 *
 * @param appendedBeforeMillis batches that were appended before may go; {@link Long#MIN_VALUE} for no limit by time
 * @param latestMillis no batch can have been appended after it: one that says so was stamped by a wrong clock, and is
 *     as old as what follows it
 * @param keepBytes what lies in front of the newest so many bytes may go; {@link Long#MAX_VALUE} for no limit by size
 */
public record RetentionLimits(long appendedBeforeMillis, long latestMillis, long keepBytes) {
    /** A smaller difference between a timestamp and its append time is taken for one between two clocks. */
    private static final long MIN_DELAY_MILLIS = 1_000;

    /** Limits by size alone. */
    public static RetentionLimits bySize(long keepBytes) {
        return new RetentionLimits(Long.MIN_VALUE, Long.MAX_VALUE, keepBytes);
    }

    /** Whether a batch may go. */
    public boolean passes(long appendTimeMillis, long bytesAfterIt) {
        return appendTimeMillis < appendedBeforeMillis || bytesAfterIt >= keepBytes;
    }

    /** Whether it is not known when a batch was appended. */
    public boolean isFromTheFuture(long appendTimeMillis) {
        return appendTimeMillis > latestMillis;
    }

    /** The lowest timestamp that counts as scheduled for this append time. */
    public static long firstScheduledMillis(long appendTimeMillis) {
        return appendTimeMillis + MIN_DELAY_MILLIS + 1;
    }

    /** Whether a timestamp may be the due time of a job, whose age counts from then and is within the limit. */
    public boolean isScheduled(long appendTimeMillis, long timestampMillis) {
        return timestampMillis >= firstScheduledMillis(appendTimeMillis) && timestampMillis >= appendedBeforeMillis;
    }
}
