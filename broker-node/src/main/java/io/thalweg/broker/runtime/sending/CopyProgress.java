package io.thalweg.broker.runtime.sending;

import org.jspecify.annotations.Nullable;

/**
 * Measures whether a new replica gains on its leader. It loses an interval if it is sent no more bytes than the
 * partition receives, and neither reaches the log end nor waits for the throttle. An idle replica at the log end
 * loses too: it would have joined the holders if it had stored its batches. Thread-safe.
 */
public final class CopyProgress {
    /** The first interval may be short. */
    private static final int LOST_INTERVALS_TO_REPORT = 2;

    // Guarded by this.
    private long appendedBytes;
    private long sentBytes;
    private boolean throttled;
    private boolean keptUp;
    private int lostIntervals;

    /** The bytes of one interval. */
    public record Traffic(long appendedBytes, long sentBytes) {}

    synchronized void onAppended(long bytes) {
        appendedBytes += bytes;
    }

    synchronized void onSent(long bytes, boolean toLogEnd) {
        sentBytes += bytes;
        keptUp |= toLogEnd;
    }

    synchronized void throttled(boolean waits) {
        throttled = waits;
        keptUp |= waits;
    }

    /**
     * Starts the next interval.
     *
     * @param leading whether this broker is the source of the copy
     * @return the traffic of the last interval if the replica is not gaining, and otherwise null
     */
    public synchronized @Nullable Traffic endInterval(boolean leading) {
        Traffic traffic = new Traffic(appendedBytes, sentBytes);
        lostIntervals = leading && !keptUp && sentBytes <= appendedBytes ? lostIntervals + 1 : 0;
        appendedBytes = 0;
        sentBytes = 0;
        keptUp = throttled;
        return lostIntervals >= LOST_INTERVALS_TO_REPORT ? traffic : null;
    }
}
