package io.thalweg.broker.storage.rocksdb;

import java.util.concurrent.TimeUnit;

/**
 * Tells whether the volume has the bandwidth to write new batches a second time. For one thread at a time.
 *
 * <p>The collector syncs what it writes, so its own writes are never faster than the volume, and they slow down when
 * anything else keeps the volume busy. Bandwidth is spare while batches are appended at no more than a quarter of that
 * speed. The copies and their originals then take at most half of the volume, and a saturated volume never qualifies.
 * The duration of the journal's syncs would say less, because direct writes and {@code durability=os} bypass them.
 */
final class SpareBandwidth {
    /** The collector works a quarter of the time while producers write, so it could not keep up with more. */
    private static final int SPEED_PER_APPEND_RATE = 4;

    /** A table that is read back passes through the volume three times. */
    private static final int SPEED_PER_APPEND_RATE_WITH_READS = 6;

    /** Without a measurement, a table takes as long as on the smallest recommended volume, of 125 MB/s. */
    private static final double ASSUMED_MILLIS_PER_TABLE = 537;

    /** A slow measurement stops the copies that would correct it, so it expires. */
    private static final long MEASUREMENT_MILLIS = TimeUnit.MINUTES.toMillis(10);

    private static final long MIN_WINDOW_MILLIS = 500;
    /** A pause of the producers counts only after about this time. */
    private static final double AVERAGED_MILLIS = 10_000;

    private final long tableBytes;

    private boolean observed;
    private long windowBeganMillis;
    private long appendedAtWindow;
    /** In bytes per millisecond, as are the other rates. Infinite until the first window has ended. */
    private double appendRate = Double.POSITIVE_INFINITY;

    private double averageAppendRate;

    private long writtenBytes;
    private long writingMillis;
    /** 0 until it is measured. */
    private double speed;

    private long measuredMillis;

    SpareBandwidth(long tableBytes) {
        this.tableBytes = tableBytes;
    }

    /** @param appendedBytes of all batches since the start */
    void observe(long appendedBytes, long nowMillis) {
        long millis = nowMillis - windowBeganMillis;
        if (observed && millis >= 0) {
            if (millis < MIN_WINDOW_MILLIS) {
                return;
            }
            appendRate = (double) (appendedBytes - appendedAtWindow) / (double) millis;
            averageAppendRate = appendRate + (averageAppendRate - appendRate) * Math.exp(-millis / AVERAGED_MILLIS);
        }
        observed = true;
        windowBeganMillis = nowMillis;
        appendedAtWindow = appendedBytes;
    }

    /** Counts a write of the collector. Half a table of them is a measurement. */
    void wrote(long bytes, long beganMillis, long endedMillis) {
        writtenBytes += bytes;
        writingMillis += Math.max(0, endedMillis - beganMillis);
        if (writtenBytes >= tableBytes / 2) {
            speed = (double) writtenBytes / (double) Math.max(1, writingMillis);
            measuredMillis = endedMillis;
            writtenBytes = 0;
            writingMillis = 0;
        }
    }

    /** As {@link #observe}, and returns whether there is spare bandwidth. */
    boolean isLeft(long appendedBytes, long nowMillis) {
        observe(appendedBytes, nowMillis);
        return exceedsAppendRate(SPEED_PER_APPEND_RATE, nowMillis);
    }

    /** Whether the bandwidth also allows reading the batches back before they are copied. */
    boolean isLeftForReads(long nowMillis) {
        return exceedsAppendRate(SPEED_PER_APPEND_RATE_WITH_READS, nowMillis);
    }

    private boolean exceedsAppendRate(int factor, long nowMillis) {
        boolean measured = speed > 0 && Math.abs(nowMillis - measuredMillis) < MEASUREMENT_MILLIS;
        return factor * Math.max(appendRate, averageAppendRate)
                <= (measured ? speed : (double) tableBytes / ASSUMED_MILLIS_PER_TABLE);
    }
}
