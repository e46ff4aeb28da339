package io.thalweg.broker.rpc.queue.leader;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.exchange.Attempts;
import io.thalweg.codec.retry.Backoff;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Repeats a call with exponential back-off. Thread-safe, never blocks. */
public final class Retries {
    private static final Backoff PAUSE_MILLIS = new Backoff(10, 200);

    private final ScheduledExecutorService timer;
    private final LongSupplier nanos;

    public Retries(ScheduledExecutorService timer, LongSupplier nanos) {
        this.timer = timer;
        this.nanos = nanos;
    }

    /**
     * Returns the first result, or fails with the last failure. Attempts do not overlap.
     *
     * @param attempt receives the nanoseconds that are left
     */
    public <T> CompletableFuture<T> run(
            long patienceNanos, Predicate<Failure> retriable, LongFunction<CompletableFuture<T>> attempt) {
        long endNanos = nanos.getAsLong() + patienceNanos;
        var pauseMillis = new AtomicLong();
        var result = new CompletableFuture<T>();
        Attempts.run(result, () -> attempt.apply(Math.max(0, endNanos - nanos.getAsLong())), (problem, again) -> {
            Failure failure = QueueFailures.of(problem);
            long pauseNanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis.updateAndGet(PAUSE_MILLIS::after));
            if (endNanos - nanos.getAsLong() > pauseNanos && retriable.test(failure)) {
                timer.schedule(again, pauseNanos, TimeUnit.NANOSECONDS);
            } else {
                result.completeExceptionally(new RejectedException(failure));
            }
        });
        return result;
    }
}
