package io.thalweg.client.internal.runtime.listen;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a listener hold one suspect record at a time. A crash fails every record that the process holds, so a record
 * that causes crashes would otherwise take the other suspects with it to the delivery limit. Belongs to the loop.
 */
final class QueueSuspects {

    /** How long a suspect waits for the listener's calls to end. */
    private static final long MAX_WAIT_NANOS = 3_000_000_000L;

    private static final long MAX_BLOCK_NANOS = 60_000_000_000L;

    private @Nullable RecordLock current;
    private boolean started;
    private long sinceNanos;

    /** Returns false if the listener already has a suspect, and must unlock this one. */
    boolean admit(RecordLock suspect, long nowNanos) {
        if (blocksReceiving(nowNanos)) {
            return false;
        }
        current = suspect;
        started = false;
        sinceNanos = nowNanos;
        return true;
    }

    /** A running suspect blocks only for a while, so that a stuck handler does not stop the listener. */
    boolean blocksReceiving(long nowNanos) {
        if (current != null && (current.finished || (started && nowNanos - sinceNanos >= blockNanos(current)))) {
            current = null;
        }
        return current != null;
    }

    boolean isWaiting() {
        return current != null && !started;
    }

    /**
     * Returns the suspect once, when its handler may start.
     *
     * @param quiet whether no call can lock another suspect, and the outcomes of the other suspects are confirmed
     */
    @Nullable
    RecordLock takeIfDue(long nowNanos, boolean quiet) {
        if (current == null || started || current.finished) {
            return null;
        }
        if (!quiet && nowNanos - sinceNanos < Math.min(MAX_WAIT_NANOS, lockNanos(current) / 10)) {
            return null;
        }
        started = true;
        sinceNanos = nowNanos;
        return current;
    }

    private static long blockNanos(RecordLock lock) {
        return Math.min(MAX_BLOCK_NANOS, lockNanos(lock));
    }

    private static long lockNanos(RecordLock lock) {
        return TimeUnit.MILLISECONDS.toNanos(lock.delivery().lockMillis());
    }
}
