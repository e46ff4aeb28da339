package io.thalweg.broker.runtime.hosting;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the bytes from all bulk lanes that are written but not yet synced. Every sync of new records, and the disk
 * probe, wait behind them. Without a limit, a rebuild would fill the volume's queue and get its broker demoted.
 *
 * <p>The limit follows the time that syncs take, which may be longer while the hot lanes are silent. It also grows with
 * their traffic, so that a replica catches up on a saturated disk. The credit of the lanes bounds the messages that
 * wait here. Thread-safe.
 *
 * <p>A broker without live records, such as the new target of a rebuild, keeps two windows of that limit in flight: one
 * is written while the other is synced, so that no sync is spent on a few bytes. Each window is sized by the duration
 * of its own sync. A live record would wait for both, so it returns the broker to one window.
 */
final class BulkIntake {
    private static final long MIN_LIMIT_BYTES = 2 << 20;
    /** A write waits for up to two syncs. A disk counts as slow if one takes 100 ms. */
    private static final long TARGET_MILLIS = 60;

    private static final long TARGET_BESIDE_HOT_MILLIS = 25;
    /** The disk probe may wait for both windows. */
    private static final long TARGET_PER_WINDOW_MILLIS = 40;

    private static final long RECENT_MILLIS = 1_000;
    private static final long QUIET_MILLIS = 60_000;
    private static final int GROWTH_DIVISOR = 8;
    private static final int SHRINK_DIVISOR = 4;
    private static final int BULK_PER_HOT_BYTE = 3;

    private final AtomicLong hotBytes = new AtomicLong();
    private final LongSupplier lastAppendMillis;

    // Guarded by this.
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long limitBytes = MIN_LIMIT_BYTES;
    private long fairBytes;
    private long unsyncedBytes;
    private long seenHotBytes;
    private long hotUntilMillis = Long.MIN_VALUE;
    private boolean twoWindows;
    /** The bytes that were admitted since the last sync ended. */
    private long openBytes;

    private long syncedSequence;
    private long syncBeganMillis = Long.MIN_VALUE;
    private long syncEndedMillis = Long.MIN_VALUE;

    /** Must be called once, when the batches of a message are synced or dropped. */
    @FunctionalInterface
    interface Done {
        /** @param sequence up to which the store is synced; 0 if nothing was written */
        void at(long sequence, long writtenMillis, long nowMillis);
    }

    private record Waiting(long bytes, Consumer<Done> post) {}

    /** @param lastAppendMillis when a partition that this broker leads last received a batch */
    BulkIntake(LongSupplier lastAppendMillis) {
        this.lastAppendMillis = lastAppendMillis;
    }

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

    private boolean hasRoom() {
        return twoWindows
                ? unsyncedBytes < 2 * limitBytes && Math.min(openBytes, unsyncedBytes) < limitBytes
                : unsyncedBytes < Math.max(limitBytes, fairBytes);
    }

    private void admit() {
        while (!waiting.isEmpty() && hasRoom()) {
            Waiting next = waiting.remove();
            long hotBefore = hotBytes.get();
            unsyncedBytes += next.bytes();
            openBytes += next.bytes();
            next.post()
                    .accept((sequence, writtenMillis, nowMillis) ->
                            release(next.bytes(), hotBefore, sequence, writtenMillis, nowMillis));
        }
    }

    private synchronized void release(long bytes, long hotBefore, long sequence, long writtenMillis, long nowMillis) {
        if (bytes == 0) {
            return;
        }
        if (sequence > syncedSequence) {
            syncedSequence = sequence;
            syncBeganMillis = syncEndedMillis;
            syncEndedMillis = nowMillis;
            openBytes = 0;
        }
        long hot = hotBytes.get();
        hotUntilMillis = hot == seenHotBytes ? hotUntilMillis : nowMillis + RECENT_MILLIS;
        seenHotBytes = hot;
        twoWindows = Math.max(hotUntilMillis, lastAppendMillis.getAsLong()) < nowMillis - QUIET_MILLIS;
        boolean slow = twoWindows
                ? nowMillis - Math.max(writtenMillis, syncBeganMillis) > TARGET_PER_WINDOW_MILLIS
                : nowMillis - writtenMillis > (nowMillis < hotUntilMillis ? TARGET_BESIDE_HOT_MILLIS : TARGET_MILLIS);
        if (slow) {
            limitBytes = Math.max(MIN_LIMIT_BYTES, limitBytes - bytes / SHRINK_DIVISOR);
        } else if (!waiting.isEmpty()) {
            limitBytes += bytes / GROWTH_DIVISOR;
        }
        fairBytes = BULK_PER_HOT_BYTE * (hot - hotBefore);
        unsyncedBytes -= bytes;
        admit();
    }
}
