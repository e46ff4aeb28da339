package io.thalweg.broker.compaction;

/**
 * What the cleaner of a broker may cost.
 *
 * @param bytesPerSecond bound on what it reads and appends, together
 * @param keyMapBytes bound on the key map, and again on the bits of superseded records; a log with more keys is read
 *     several times
 * @param partBytes the usual size of a part, which is what a reader of the clean section reads at once
 * @param leastDirtyBytes a log with less to gain is not cleaned for its dirty ratio, unless
 * @param leastDirtyMillis its oldest dirty record is so old; else a small log would be cleaned after every write
 */
public record CleanerSettings(
        long bytesPerSecond, long keyMapBytes, int partBytes, long leastDirtyBytes, long leastDirtyMillis) {

    /** Usual {@link #bytesPerSecond}. */
    public static final long USUAL_BYTES_PER_SECOND = 128L << 20;

    /** A rate that no disk reaches. */
    public static final long UNLIMITED = 1L << 50;

    private static final long MOST_KEY_MAP_BYTES = 256L << 20;
    private static final int KEY_MAP_PART_OF_HEAP = 16;

    public CleanerSettings {
        if (bytesPerSecond < 1 || keyMapBytes < 1 || partBytes < 1) {
            throw new IllegalArgumentException("the cleaner's rate, key map and parts must be above 0");
        }
    }

    /** The usual settings for this much heap. */
    public static CleanerSettings usual(long heapBytes) {
        long keyMapBytes = Math.min(MOST_KEY_MAP_BYTES, heapBytes / KEY_MAP_PART_OF_HEAP);
        return new CleanerSettings(USUAL_BYTES_PER_SECOND, keyMapBytes, 256 << 10, 1 << 20, 60_000);
    }

    public CleanerSettings withBytesPerSecond(long bytes) {
        return new CleanerSettings(bytes, keyMapBytes, partBytes, leastDirtyBytes, leastDirtyMillis);
    }
}
