package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.internal.runtime.observe.WatchedFuture;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes futures one at a time and in order, however long their callbacks take. The only exception is a callback
 * that waits for a later future of this queue: another thread then continues with the queue. Thread-safe.
 */
public final class CallbackQueue {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackQueue.class);
    private static final long BLOCKED_NANOS = 5_000_000_000L;

    private final Executor threads;
    private final Alarm check;
    /** The first series is in progress. The queue is empty exactly when no thread is responsible for it. */
    private final Queue<Series> queue = new ArrayDeque<>();

    private volatile @Nullable Thread worker;

    private static final class Series {
        final int count;
        final IntConsumer step;
        int next;
        /** How many checks have found {@link #next} at {@link #checkedAt}. */
        int checks;

        int checkedAt;

        Series(int count, IntConsumer step) {
            this.count = count;
            this.step = step;
        }
    }

    public CallbackQueue(Executor threads, AlarmTimer timer) {
        this.threads = threads;
        this.check = new Alarm(timer, this::warnIfBlocked);
    }

    /** Runs a task that completes one future. */
    public void run(Runnable task) {
        run(1, _ -> task.run());
    }

    /** Calls {@code step} with each index below {@code count}. Each call completes one future. */
    public void run(int count, IntConsumer step) {
        boolean idle;
        synchronized (this) {
            idle = queue.isEmpty();
            queue.add(new Series(count, step));
        }
        if (idle) {
            threads.execute(this::drain);
            if (!check.isSet()) {
                check.setWithin(BLOCKED_NANOS);
            }
        }
    }

    /** Returns a future for the application that completes in this queue as the inner one does. */
    public <T> CompletableFuture<T> handOver(CompletableFuture<T> inner) {
        CompletableFuture<T> outer = newFuture();
        inner.whenComplete((value, failure) -> run(() -> Callbacks.complete(outer, value, failure)));
        return outer;
    }

    /** Returns a future to complete in this queue. Waiting for it or its dependents calls {@link #beforeWaiting}. */
    public <T> WatchedFuture<T> newFuture() {
        return new Queued<>(null);
    }

    /** Call this before waiting for this queue. If the caller is one of its callbacks, a new thread takes over. */
    public void beforeWaiting() {
        if (worker == Thread.currentThread()) {
            worker = null;
            threads.execute(this::drain);
        }
    }

    private void drain() {
        Thread self = Thread.currentThread();
        worker = self;
        for (Series series = first(); series != null; series = advance()) {
            while (series.next < series.count) {
                try {
                    series.step.accept(series.next++);
                } catch (Throwable e) {
                    LOG.error("a future could not be completed; this is a bug", e);
                }
                if (worker != self) {
                    return;
                }
                Thread.interrupted(); // A callback's interrupt must not reach the next one.
            }
        }
    }

    private synchronized @Nullable Series first() {
        return queue.peek();
    }

    private synchronized @Nullable Series advance() {
        queue.remove();
        if (queue.isEmpty()) {
            worker = null;
        }
        return queue.peek();
    }

    private void warnIfBlocked() {
        Series series = first();
        if (series == null) {
            return;
        }
        int next = series.next; // A stale value affects only the warning.
        series.checks = next == series.checkedAt ? series.checks + 1 : 1;
        series.checkedAt = next;
        Thread blocked = worker;
        if (series.checks == 2 && blocked != null) {
            threads.execute(() -> warn(blocked)); // The log may block, which the timer must not.
        }
        check.setWithin(BLOCKED_NANOS);
    }

    private static void warn(Thread blocked) {
        Throwable place = new Throwable("a callback on " + blocked);
        place.setStackTrace(blocked.getStackTrace());
        LOG.warn("a callback is blocking the callbacks after it; move its work to an executor. Stack trace:", place);
    }

    private final class Queued<T> extends WatchedFuture<T> {
        Queued(@Nullable WatchedFuture<?> source) {
            super(source);
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new Queued<>(this);
        }

        @Override
        public T get() throws InterruptedException, ExecutionException {
            prepareToWait();
            return super.get();
        }

        @Override
        public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            prepareToWait();
            return super.get(timeout, unit);
        }

        @Override
        public T join() {
            prepareToWait();
            return super.join();
        }

        private void prepareToWait() {
            if (!isDone()) {
                beforeWaiting();
            }
        }
    }
}
