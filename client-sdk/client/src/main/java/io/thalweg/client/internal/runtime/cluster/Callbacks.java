package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ThalwegException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where all users' futures of one client complete, so that their callbacks hold up neither the network nor the loops:
 * on one thread, in order. A callback that takes long or waits does not hold up the futures behind it either: after a
 * second, another thread goes on with them. Thread-safe.
 */
public final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    /** So often the owner calls {@link #look}. */
    public static final long LOOK_MILLIS = 100;

    private static final int LOOKS_BEFORE_LATE = 10;
    /** While one callback waits already, others probably do so too, maybe for one that is behind them. */
    private static final int LOOKS_BEFORE_LATE_AGAIN = 2;

    private static final int MOST_THREADS = 64;
    /** Without work a thread ends after this time. */
    private static final long IDLE_SECONDS = 10;

    private final Queue<Completion> queue = new ConcurrentLinkedQueue<>();
    /** Who works on the queue, or waits for more; null if nobody does. */
    private final AtomicReference<@Nullable Worker> worker = new AtomicReference<>();

    private final ThreadPoolExecutor threads;
    /** Tells the threads that complete futures from all others. */
    private final ThreadLocal<Boolean> within = ThreadLocal.withInitial(() -> false);

    private volatile boolean stopped;
    /** Without a thread, each look tries again; one line in the log is enough. */
    private volatile boolean complained;

    public Callbacks(String name) {
        this(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
    }

    Callbacks(ThreadFactory factory) {
        threads = new ThreadPoolExecutor(
                0, MOST_THREADS, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), factory);
    }

    /** Runs a task that completes one future. */
    public void run(Runnable task) {
        AtomicBoolean begun = new AtomicBoolean();
        run(() -> {
            if (!begun.getAndSet(true)) {
                task.run();
            }
            return false;
        });
    }

    /**
     * Completes futures, after those that were given before; after {@link #stop} on the caller's thread, so that none
     * stays open.
     */
    public void run(Completion futures) {
        if (stopped) {
            while (step(futures)) {}
            return;
        }
        queue.add(futures);
        Worker now = worker.get();
        if (now == null) {
            begin(null);
        } else {
            now.wake();
        }
    }

    /** A future for the user that completes as the inner one does. */
    public <T> CompletableFuture<T> handOver(CompletableFuture<T> inner) {
        return handOver(inner, new CompletableFuture<>());
    }

    <T> CompletableFuture<T> handOver(CompletableFuture<T> inner, CompletableFuture<T> outer) {
        inner.whenComplete((value, failure) -> run(() -> complete(outer, value, failure)));
        return outer;
    }

    private static <T> void complete(CompletableFuture<T> outer, T value, @Nullable Throwable failure) {
        if (failure == null) {
            outer.complete(value);
        } else {
            outer.completeExceptionally(ThalwegException.from(failure));
        }
    }

    /**
     * Called before the library waits on behalf of the application. If that is in a callback, another thread goes on
     * with the futures behind it, since one of them may be what is waited for.
     *
     * @throws IllegalStateException if there is no such thread, as when too many callbacks wait already
     */
    public void beforeWaiting() {
        Worker now = worker.get();
        if (now != null && now.thread == Thread.currentThread() && !begin(now)) {
            throw new IllegalStateException(
                    threads.getActiveCount() + " callbacks are already blocked, and may be deadlocked:"
                            + " do not wait in a callback, compose futures instead, as with thenCompose");
        }
    }

    /** Whether the caller is a callback: what waits for all of them must not be waited for here. */
    public boolean isWithin() {
        return within.get();
    }

    /** Looks whether a callback takes too long. The owner calls it every {@link #LOOK_MILLIS}. */
    public void look() {
        Worker now = worker.get();
        if (now == null) {
            if (!queue.isEmpty()) {
                begin(null);
            }
        } else if (now.isLate()) {
            LOG.warn(
                    "a callback is blocking; callbacks must not block. Other callbacks now run concurrently with it. Stack trace:",
                    now.place());
            begin(now);
        }
    }

    /** Lets another thread go on; false if there is none. Then there is no worker, and the next look tries again. */
    private boolean begin(@Nullable Worker before) {
        Worker next = new Worker();
        if (!worker.compareAndSet(before, next)) {
            return true;
        }
        boolean begun = start(next);
        if (!begun) {
            worker.compareAndSet(next, null);
        }
        return begun;
    }

    /** False if no thread is free, or the process cannot have another one, which is an {@link Error}. */
    private boolean start(Runnable task) {
        try {
            threads.execute(task);
            complained = false;
            return true;
        } catch (RuntimeException | Error e) {
            if (!complained) {
                complained = true;
                LOG.error(
                        "no thread is available to complete futures; {} callbacks are queued until one is",
                        threads.getActiveCount(),
                        e);
            }
            return false;
        }
    }

    private static boolean step(Completion futures) {
        try {
            return futures.next();
        } catch (Throwable e) {
            LOG.error("a future could not be completed; this is a bug", e);
            return true;
        }
    }

    /** Nobody will look any more; what is left completes all the same. */
    public void stop() {
        stopped = true;
        threads.setKeepAliveTime(LOOK_MILLIS, TimeUnit.MILLISECONDS);
        Worker now = worker.get();
        if (now != null) {
            now.wake();
        }
        if (!queue.isEmpty() && !start(this::lookToTheEnd)) {
            Worker last = new Worker();
            worker.set(last);
            last.run();
        }
    }

    private void lookToTheEnd() {
        while (!queue.isEmpty()) {
            look();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
    }

    /** One thread's work on the queue, until there is none for long or another one has taken over. */
    private final class Worker implements Runnable {
        private volatile @Nullable Thread thread;
        /** Written for each future, so without the price of a volatile: who looks may be a moment behind. */
        private final AtomicLong steps = new AtomicLong();

        private volatile boolean idle;
        private final Semaphore more = new Semaphore(0);
        private long stepsSeen = -1;
        private int looks;

        @Override
        public void run() {
            thread = Thread.currentThread();
            within.set(true);
            long begun = 0;
            while (worker.get() == this) {
                Completion first = queue.peek();
                if (first != null) {
                    steps.setRelease(++begun);
                    if (!step(first)) {
                        queue.remove(first);
                    }
                } else if (!awaitMore()) {
                    return;
                }
            }
        }

        /**
         * False if this worker has ended. The queue is looked at again after each word to those who add to it and then
         * look here.
         */
        private boolean awaitMore() {
            more.drainPermits();
            idle = true;
            try {
                if (queue.isEmpty() && !stopped && more.tryAcquire(IDLE_SECONDS, TimeUnit.SECONDS)) {
                    return true;
                }
            } catch (InterruptedException e) {
                LOG.debug("a callback interrupted its thread; the interrupt is ignored", e);
                return true;
            } finally {
                idle = false;
            }
            return !queue.isEmpty()
                    || worker.compareAndSet(this, null) && !queue.isEmpty() && worker.compareAndSet(null, this);
        }

        void wake() {
            if (idle) {
                more.release();
            }
        }

        /** Asked by one thread at a time: whether it is where it was at the last looks. */
        boolean isLate() {
            long now = steps.getAcquire();
            looks = now == stepsSeen && !idle ? looks + 1 : 0;
            stepsSeen = now;
            int patience = threads.getActiveCount() > 1 ? LOOKS_BEFORE_LATE_AGAIN : LOOKS_BEFORE_LATE;
            return now > 0 && looks >= patience;
        }

        Throwable place() {
            Throwable place = new Throwable("a callback of " + thread);
            Thread at = thread;
            if (at != null) {
                place.setStackTrace(at.getStackTrace());
            }
            return place;
        }
    }
}
