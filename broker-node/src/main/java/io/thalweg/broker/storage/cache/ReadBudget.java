package io.thalweg.broker.storage.cache;

import java.util.concurrent.TimeUnit;

/**
 * Limits the reads in flight, because a sync waits behind all of them in the volume's queue. The limit grows while
 * reads are quick, and shrinks when they queue, whether behind each other or behind writes. Not thread-safe.
 */
final class ReadBudget {
    /** Takes a volume of 125 MB/s two milliseconds. */
    static final long MIN_BYTES = 256 << 10;

    /** Two reads of the largest size. That delays a sync twice as long, so it applies only while there are none. */
    private static final long MIN_BYTES_WITHOUT_SYNCS = 2L * DiskReads.MAX_READ_BYTES;

    private static final long MAX_BYTES = 8 << 20;
    private static final long TARGET_BESIDE_SYNCS_NANOS = TimeUnit.MILLISECONDS.toNanos(3);
    private static final long TARGET_NANOS = TimeUnit.MILLISECONDS.toNanos(15);
    private static final long RECENT_SYNC_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int GROWTH_DIVISOR = 8;
    private static final int SHRINK_DIVISOR = 2;

    private final int maxReads;
    private long limitBytes = MIN_BYTES;
    private long runningBytes;
    private int runningReads;

    ReadBudget(int maxReads) {
        this.maxReads = maxReads;
    }

    boolean hasRoom() {
        return !isFull() && runningReads < maxReads;
    }

    private boolean isFull() {
        return runningBytes + FileRange.BYTES_PER_OPERATION > limitBytes;
    }

    /** Whether few reads suffice to form a queue. */
    boolean isTight() {
        return limitBytes < 4 * MIN_BYTES;
    }

    /** Two reads fit, so that one is transferred while the other travels. */
    long maxReadBytes() {
        return limitBytes / 2;
    }

    void begin(FileRange read) {
        runningBytes += read.cost();
        runningReads++;
    }

    void end(FileRange read, long tookNanos, long sinceSyncNanos) {
        boolean besideSyncs = sinceSyncNanos < RECENT_SYNC_NANOS;
        if (tookNanos > (besideSyncs ? TARGET_BESIDE_SYNCS_NANOS : TARGET_NANOS)) {
            limitBytes -= read.cost() / SHRINK_DIVISOR;
        } else if (isFull()) {
            limitBytes = Math.min(MAX_BYTES, limitBytes + read.cost() / GROWTH_DIVISOR);
        }
        limitBytes = Math.max(limitBytes, besideSyncs ? MIN_BYTES : MIN_BYTES_WITHOUT_SYNCS);
        runningBytes -= read.cost();
        runningReads--;
    }
}
