package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.runtime.link.DiskSpace;

/**
 * Decides when retention runs: once in each interval, and earlier when the disk would otherwise fill up with expired
 * records between two passes. For one thread.
 */
public final class PassSchedule {
    /** How often {@link #isDue} is to be asked in an interval. */
    public static final int CHECKS_PER_INTERVAL = 30;

    /** A pass is due when writes have taken this part of the space that was left for them. */
    private static final int PART_OF_SPARE = 4;

    /** Less than this is not worth a pass, however little space is left. */
    private static final long MIN_WRITTEN_BYTES = 4 << 20;

    /** While writes are rejected, space that has expired since must come back soon. */
    private static final int CHECKS_ON_FULL_DISK = 5;

    private final DiskSpace disk;
    private int checks;
    private long maxFreeBytes;

    public PassSchedule(DiskSpace disk) {
        this.disk = disk;
    }

    /** Returns whether to run a pass now. */
    public boolean isDue() {
        checks++;
        long free = disk.freeBytes();
        maxFreeBytes = Math.max(maxFreeBytes, free);
        long allowed = Math.max(MIN_WRITTEN_BYTES, (maxFreeBytes - DiskSpace.APPEND_RESERVE_BYTES) / PART_OF_SPARE);
        if (checks < (disk.nearlyFull() ? CHECKS_ON_FULL_DISK : CHECKS_PER_INTERVAL) && maxFreeBytes - free < allowed) {
            return false;
        }
        checks = 0;
        maxFreeBytes = free;
        return true;
    }
}
