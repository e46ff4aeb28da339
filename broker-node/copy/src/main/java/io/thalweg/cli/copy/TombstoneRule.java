package io.thalweg.cli.copy;

import java.time.Duration;

/**
 * Decides whether the reader of a compacted log may have missed a tombstone. Its copy would then keep a deleted key.
 *
 * <p>A tombstone stays for {@code delete.retention.ms} after the cleaning that removed its value. So nothing is missed
 * until that long after the <i>sync time</i>: the time before the copy's first record was read, or a later one for
 * which the copy has everything that the source had. After that, any record that compaction has removed ahead of the
 * reader may have been a tombstone. Each reader knows its sync time, and how such a removal shows. Pure.
 */
public final class TombstoneRule {
    /** The brokers measure a tombstone's age on their own clocks, and Kafka from the start of a cleaning. */
    private static final long MAX_MARGIN_MILLIS = Duration.ofMinutes(15).toMillis();

    private TombstoneRule() {}

    /**
     * For how long after the sync time no tombstone can be missed.
     *
     * @param retentionMillis {@code delete.retention.ms}; negative for no limit
     */
    public static long windowMillis(long retentionMillis) {
        return retentionMillis < 0
                ? Long.MAX_VALUE
                : retentionMillis - Math.min(retentionMillis / 2, MAX_MARGIN_MILLIS);
    }

    /**
     * Whether a tombstone that the copy lacks may have expired. A clock that has gone back by the whole window shows
     * nothing about its age.
     *
     * @param nowMillis a time after the read, on the clock of the sync time
     */
    public static boolean mayHaveExpired(long syncedMillis, long nowMillis, long retentionMillis) {
        return Math.abs(nowMillis - syncedMillis) >= windowMillis(retentionMillis);
    }
}
