package io.thalweg.broker.runtime.hosting;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Limits the bytes from all bulk lanes that are written but not yet synced. Every sync of new records, and the disk
 * probe, wait behind them. Without a limit, a rebuild would fill the volume's queue and get its broker demoted.
 *
 * <p>The limit follows the time that syncs take, which may be longer while the hot lanes are silent. It also grows with
 * their traffic, so that a replica catches up on a saturated disk. The credit of the lanes bounds the messages that
 * wait here. Thread-safe.
 */
final class BulkIntake {
    private static final long MIN_LIMIT_BYTES = 2 << 20;
    /** A write waits for up to two syncs. A disk counts as slow if one takes 100 ms. */
    private static final long TARGET_MILLIS = 60;

    private static final long TARGET_BESIDE_HOT_MILLIS = 25;
    private static final long RECENT_MILLIS = 1_000;
    private static final int GROWTH_DIVISOR = 8;
    private static final int SHRINK_DIVISOR = 4;
    private static final int BULK_PER_HOT_BYTE = 3;

    private final AtomicLong hotBytes = new AtomicLong();

    // Guarded by this.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long limitBytes = MIN_LIMIT_BYTES;
    private long fairBytes;
    private long unsyncedBytes;
    private long seenHotBytes;
    private long hotUntilMillis = Long.MIN_VALUE;

    /** Must be called once, when the batches of a message are synced or dropped. */
    @FunctionalInterface
    interface Done {
        void at(long writtenMillis, long nowMillis);
    }

    private record Waiting(long bytes, Consumer<Done> post) {}

    void onHot(long bytes) {
        hotBytes.addAndGet(bytes);
    }

    /**
     * Admits messages in the order of the calls.
     *
     * @param post only puts the message into a mailbox
     */
    synchronized void offer(long bytes, Consumer<Done> post) {
        waiting.add(new Waiting(bytes, post));
        admit();
    }

    private void admit() {
        while (!waiting.isEmpty() && unsyncedBytes < Math.max(limitBytes, fairBytes)) {
            Waiting next = waiting.remove();
            long hotBefore = hotBytes.get();
            unsyncedBytes += next.bytes();
            next.post()
                    .accept((writtenMillis, nowMillis) -> release(next.bytes(), hotBefore, writtenMillis, nowMillis));
        }
    }

    private synchronized void release(long bytes, long hotBefore, long writtenMillis, long nowMillis) {
        if (bytes == 0) {
            return;
        }
        long hot = hotBytes.get();
        hotUntilMillis = hot == seenHotBytes ? hotUntilMillis : nowMillis + RECENT_MILLIS;
        seenHotBytes = hot;
        if (nowMillis - writtenMillis > (nowMillis < hotUntilMillis ? TARGET_BESIDE_HOT_MILLIS : TARGET_MILLIS)) {
            limitBytes = Math.max(MIN_LIMIT_BYTES, limitBytes - bytes / SHRINK_DIVISOR);
        } else if (!waiting.isEmpty()) {
            limitBytes += bytes / GROWTH_DIVISOR;
        }
        fairBytes = BULK_PER_HOT_BYTE * (hot - hotBefore);
        unsyncedBytes -= bytes;
        admit();
    }
}
