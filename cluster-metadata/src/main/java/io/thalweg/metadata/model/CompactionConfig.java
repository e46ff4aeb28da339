package io.thalweg.metadata.model;

/**
 * The settings of a topic that apply if it {@linkplain CleanupPolicy#compacts is compacted}.
 *
 * @param deleteRetentionMillis {@code delete.retention.ms}: how long a tombstone stays once compaction has reached it;
 *     default 1 day
 * @param minLagMillis {@code min.compaction.lag.ms}: age below which a record is not compacted; default 0
 * @param maxLagMillis {@code max.compaction.lag.ms}: age of the oldest uncompacted record at which a log is compacted
 *     whatever its dirty ratio; default {@link #UNBOUNDED}
 * @param minDirtyRatio {@code min.cleanable.dirty.ratio}: share of a log's bytes that is not compacted yet above which
 *     compaction is worth its cost; default 0.5, kept to six decimal places
 */
public record CompactionConfig(long deleteRetentionMillis, long minLagMillis, long maxLagMillis, double minDirtyRatio) {

    public static final String DELETE_RETENTION_MS = "delete.retention.ms";
    public static final String MIN_LAG_MS = "min.compaction.lag.ms";
    public static final String MAX_LAG_MS = "max.compaction.lag.ms";
    public static final String MIN_DIRTY_RATIO = "min.cleanable.dirty.ratio";

    /** A time that never passes. Each of the three may be that, so compare ages with them, and add nothing to them. */
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private static final double RATIO_STEPS = 1e6;
    private static final long DAY_MILLIS = 24 * 60 * 60 * 1000L;

    /** Settings of a topic that names none of them. */
    public static final CompactionConfig DEFAULT = new CompactionConfig(DAY_MILLIS, 0, UNBOUNDED, 0.5);

    /** Throws {@code IllegalArgumentException} for a value out of range. */
    public CompactionConfig {
        Require.atLeast(deleteRetentionMillis, 0, DELETE_RETENTION_MS);
        Require.atLeast(minLagMillis, 0, MIN_LAG_MS);
        Require.atLeast(maxLagMillis, Math.max(1, minLagMillis), MAX_LAG_MS);
        Require.that(minDirtyRatio >= 0 && minDirtyRatio <= 1, MIN_DIRTY_RATIO + " must be from 0 to 1");
        minDirtyRatio = Math.round(minDirtyRatio * RATIO_STEPS) / RATIO_STEPS;
    }

    /** The text goes into the image's digest, and Double.toString differs between releases of Java. */
    static String ratioText(double ratio) {
        String digits = Long.toString(Math.round(ratio * RATIO_STEPS) + 10_000_000);
        return (digits.charAt(1) + "." + digits.substring(2)).replaceFirst("\\.?0*$", "");
    }
}
