package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.SegmentSizes;
import io.thalweg.codec.retry.Backoff;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The sizes and the pace of uploads.
 *
 * @param minSegmentBytes a smaller backlog stays on disk, however old it is
 * @param passMillis the interval of {@link TierPass#run}; all other delays are multiples of it
 * @param eraseAfter how long deleted records may stay in the bucket; null for no limit
 * @param deletionDelay how long they should stay there, so that a deletion can be undone
 * @param uploadBytesPerSecond 0 for no limit
 * @param maxTailBytes with a continuous backup, the total backlog above which uploads start early; 0 for no limit
 * @param scrubMillis the time between two segments of the {@link TierScrub}; 0 for no scrub
 */
public record TierSettings(
        SegmentSizes sizes,
        long minSegmentBytes,
        long passMillis,
        @Nullable Duration eraseAfter,
        Duration deletionDelay,
        long uploadBytesPerSecond,
        long maxTailBytes,
        long scrubMillis) {

    /** System property that replaces the segment size, for tests. */
    public static final String SEGMENT_BYTES_PROPERTY = "thalweg.tier.segment.bytes";

    /** System property that replaces {@code passMillis}, for tests. */
    public static final String PASS_MILLIS_PROPERTY = "thalweg.tier.pass.millis";

    /** How many segments of a partition are uploaded at once, and committed together. */
    public static final int PARALLEL_SEGMENTS = 8;

    private static final int BLOCKS_PER_SEGMENT = 64;
    private static final long DEFAULT_PASS_MILLIS = 500;

    /** Without a rate limit or a scrub, and with tails of two segments. */
    public TierSettings(
            SegmentSizes sizes,
            long minSegmentBytes,
            long passMillis,
            @Nullable Duration eraseAfter,
            Duration deletionDelay) {
        this(sizes, minSegmentBytes, passMillis, eraseAfter, deletionDelay, 0, 2L * sizes.segmentBytes(), 0);
    }

    public TierSettings withLimits(long uploadBytesPerSecond, long maxTailBytes) {
        return new TierSettings(
                sizes,
                minSegmentBytes,
                passMillis,
                eraseAfter,
                deletionDelay,
                uploadBytesPerSecond,
                maxTailBytes,
                scrubMillis);
    }

    public TierSettings withScrub(Duration interval) {
        return new TierSettings(
                sizes,
                minSegmentBytes,
                passMillis,
                eraseAfter,
                deletionDelay,
                uploadBytesPerSecond,
                maxTailBytes,
                interval.toMillis());
    }

    /** The production settings, unless the system properties replace them. */
    public static TierSettings defaults(@Nullable Duration eraseAfter, Duration deletionDelay) {
        int segmentBytes = Integer.getInteger(SEGMENT_BYTES_PROPERTY, SegmentSizes.DEFAULT.segmentBytes());
        int blockBytes = segmentBytes / BLOCKS_PER_SEGMENT;
        return new TierSettings(
                new SegmentSizes(blockBytes, segmentBytes, SegmentSizes.DEFAULT.pageEntries()),
                blockBytes,
                Long.getLong(PASS_MILLIS_PROPERTY, DEFAULT_PASS_MILLIS),
                eraseAfter,
                deletionDelay);
    }

    /** An erasure needs half of its time for the rewrite, and up to a quarter for catalogs. */
    public long undoMillis() {
        // From four weeks on, the longest delay of a week is at most half of the time that remains after a rewrite.
        return Math.min(
                deletionDelay.toMillis(),
                eraseAfter == null || eraseAfter.toDays() >= 28 ? Long.MAX_VALUE : eraseAfter.toMillis() / 5);
    }

    /** The delay after consecutive failures: 1 s after the first, and at most 8 s, by default. */
    long backoffMillis(int failures) {
        return new Backoff(passMillis, 16 * passMillis).delay(failures);
    }

    /** How long a segment may fill even if its records are due, so that a busy partition writes full segments. */
    long lingerMillis() {
        return 20 * passMillis;
    }

    /** The minimum time between two attempts to replace a partition's lost segments. */
    long repairMillis() {
        return 120 * passMillis;
    }

    /** How often the local retention is applied. */
    long releaseMillis() {
        return 20 * passMillis;
    }
}
