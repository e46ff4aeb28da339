package io.thalweg.broker.runtime.cleaner;

import io.thalweg.broker.compaction.CleaningAborted;
import io.thalweg.codec.rate.TokenBucket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * All that the cleaner waits for. Each wait ends with {@link CleaningAborted} when the broker stops: an interrupt would
 * close the file that the thread reads. For the cleaner's thread, but for {@link #stop}.
 */
final class Pacer {

    private static final long PAUSE_MILLIS = 10;

    private final CountDownLatch stopped = new CountDownLatch(1);
    private final LongSupplier nanos;
    private final TokenBucket bucket;

    Pacer(long bytesPerSecond, LongSupplier nanos) {
        this.nanos = nanos;
        this.bucket = new TokenBucket(bytesPerSecond, nowMillis());
    }

    void stop() {
        stopped.countDown();
    }

    boolean isStopped() {
        return stopped.getCount() == 0;
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /** Waits until the rate allows for so many bytes. */
    void spend(long bytes) {
        bucket.take(bytes);
        while (!bucket.isOpen(nowMillis())) {
            pause();
        }
    }

    void pause() {
        try {
            if (stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                throw stopping();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    /** Has no timeout of its own: an append that is not answered may still be stored. */
    <T> T await(CompletableFuture<T> answer) {
        while (!isStopped()) {
            try {
                return answer.get(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
            } catch (TimeoutException notYet) {
                // Looks again whether the broker stops.
            } catch (ExecutionException e) {
                throw new IllegalStateException("an append has no outcome", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        throw stopping();
    }

    static CleaningAborted stopping() {
        return new CleaningAborted("the broker is shutting down");
    }
}
