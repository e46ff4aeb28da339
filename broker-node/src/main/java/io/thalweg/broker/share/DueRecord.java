package io.thalweg.broker.share;

/**
 * What decides when a record can be delivered.
 *
 * @param keyHash the result of {@link SharePartition#hashKey}
 * @param delayMillis the time from its append until it is due
 */
public record DueRecord(long offset, long keyHash, long dueMillis, long delayMillis) {
    /** A longer delay stands for an unknown one. */
    static final long MAX_DELAY_MILLIS = Long.MAX_VALUE - 1;

    /** A record without a delay is due at its append time, or now if the clock of that time was ahead. */
    public static DueRecord of(long offset, long keyHash, long timestampMillis, long appendMillis, long nowMillis) {
        long dueMillis = Math.max(0, Math.max(timestampMillis, Math.min(appendMillis, nowMillis)));
        return new DueRecord(offset, keyHash, dueMillis, Math.max(0, dueMillis - Math.max(1, appendMillis)));
    }
}
