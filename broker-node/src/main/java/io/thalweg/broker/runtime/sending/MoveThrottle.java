package io.thalweg.broker.runtime.sending;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate at which this broker sends data to the new replicas of throttled reassignments, on both lanes. Reads
 * are admitted in arrival order. Each read is charged the maximum size until its actual size is known, so many
 * partitions cause no larger burst than one. A {@link ThrottledCopy} has at most one waiting read. Thread-safe.
 */
public final class MoveThrottle {
    private static final double BURST_SECONDS = 0.1;

    private final int readBytes;
    private final LongSupplier nanos;
    private final Executor soon;

    // Guarded by this.
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private long bytesPerSecond;
    private double allowance;
    private long filledNanos;
    private boolean scheduled;

    /**
     * @param readBytes what a full read has
     * @param soon runs a task some milliseconds later; used only while reads wait
     */
    public MoveThrottle(int readBytes, LongSupplier nanos, Executor soon) {
        this.readBytes = readBytes;
        this.nanos = nanos;
        this.soon = soon;
        this.filledNanos = nanos.getAsLong();
    }

    /** An independent throttle with the same read size, clock and timer. */
    MoveThrottle sibling() {
        return new MoveThrottle(readBytes, nanos, soon);
    }

    int readBytes() {
        return readBytes;
    }

    /** The rate from now on. */
    public synchronized void rate(long next) {
        bytesPerSecond = next;
    }

    /** Runs the task, on any thread, when a read may be sent. */
    void await(Runnable admitted) {
        synchronized (this) {
            waiting.add(admitted);
        }
        admit();
    }

    /** An admitted read had so many bytes. */
    void onRead(long bytes) {
        synchronized (this) {
            allowance += (double) (readBytes - bytes);
        }
        admit();
    }

    private void admit() {
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
        synchronized (this) {
            if (scheduled || waiting.isEmpty()) {
                return;
            }
            scheduled = true;
        }
        soon.execute(this::onTimer);
    }

    private void onTimer() {
        synchronized (this) {
            scheduled = false;
        }
        admit();
    }

    private synchronized @Nullable Runnable next() {
        long now = nanos.getAsLong();
        allowance = Math.min(bytesPerSecond * BURST_SECONDS, allowance + (now - filledNanos) / 1e9 * bytesPerSecond);
        filledNanos = now;
        if (allowance < 0 || waiting.isEmpty()) {
            return null;
        }
        allowance -= readBytes;
        return waiting.remove();
    }
}
