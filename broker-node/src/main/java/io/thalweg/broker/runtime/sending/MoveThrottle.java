package io.thalweg.broker.runtime.sending;

import io.thalweg.codec.rate.TokenBucket;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate at which this broker sends data to the new replicas of throttled reassignments, on both lanes. Reads
 * are admitted in arrival order. Each read is charged the maximum size until its actual size is known, so many
 * partitions cause no larger burst than one. A {@link ThrottledCopy} has at most one waiting read. Thread-safe.
 */
public final class MoveThrottle {
    private final int readBytes;
    private final LongSupplier nanos;
    private final Executor soon;
    private final TokenBucket bucket;

    // Guarded by this.
    private final Deque<Runnable> waiting = new ArrayDeque<>();
    private boolean scheduled;

    /**
     * @param readBytes what a full read has
     * @param soon runs a task some milliseconds later; used only while reads wait
     */
    public MoveThrottle(int readBytes, LongSupplier nanos, Executor soon) {
        this.readBytes = readBytes;
        this.nanos = nanos;
        this.soon = soon;
        this.bucket = new TokenBucket(1, nowMillis());
    }

    /** An independent throttle with the same read size, clock and timer. */
    MoveThrottle sibling() {
        return new MoveThrottle(readBytes, nanos, soon);
    }

    int readBytes() {
        return readBytes;
    }

    /** The rate from now on. */
    public void rate(long next) {
        bucket.rate(Math.max(1, next));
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
        bucket.take(bytes - readBytes);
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
        // A read also goes when the tokens are exactly used up.
        if (bucket.millisUntilOpen(nowMillis()) > 1 || waiting.isEmpty()) {
            return null;
        }
        bucket.take(readBytes);
        return waiting.remove();
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }
}
