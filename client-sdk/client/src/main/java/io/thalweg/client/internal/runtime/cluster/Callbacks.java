package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ThalwegException;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where all users' futures of one client complete, so that their callbacks hold up neither the network nor the loops:
 * one at a time and in order, on the {@link CallbackThreads}. A callback that takes long or waits does not hold up the
 * futures behind it either: after a second, another thread goes on with them. Thread-safe.
 */
public final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final long LATE_NANOS = 1_000_000_000;
    private static final long LOOK_NANOS = 100_000_000;

    /**
     * A late callback must also have been seen by this many further looks, because the whole process may have paused.
     * While one callback waits already, these looks suffice: others probably wait too, maybe for one behind them.
     */
    private static final int LOOKS_BEFORE_LATE = 2;

    private static final long FIRST_LOOK_NANOS = LATE_NANOS - LOOKS_BEFORE_LATE * LOOK_NANOS;

    /** The first steps of a turn read the clock, which gives them a deadline. Longer turns are polled instead. */
    private static final int TIMED_STEPS = 8;

    /** How long a client that has delayed others stays off the shared thread. */
    private static final long ISOLATION_NANOS = 10_000_000_000L;

    private static final int MOST_THREADS = 64;

    private final Queue<Completion> queue = new ConcurrentLinkedQueue<>();
    /** Who works on the queue, or waits for its turn; null if nobody does. */
    private final AtomicReference<@Nullable Worker> worker = new AtomicReference<>();

    /** The threads that are in a turn of this client, including those that were replaced. */
    private final Set<Thread> running = ConcurrentHashMap.newKeySet();

    private final CallbackThreads threads;
    private final AlarmTimer timer;
    private final Alarm look;
    private final Runnable release;
    private volatile long isolatedUntilNanos;
    private volatile boolean stopped;
    /** At the limit of threads, each look tries again; one line in the log is enough. */
    private volatile boolean complained;

    /** @param release called, perhaps repeatedly, once this has stopped and needs the threads no more */
    Callbacks(CallbackThreads threads, AlarmTimer timer, Runnable release) {
        this.threads = threads;
        this.timer = timer;
        this.release = release;
        this.look = new Alarm(timer, this::look);
        this.isolatedUntilNanos = timer.nowNanos();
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
        if (worker.get() == null) {
            begin(null);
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
        threads.beforeWaiting();
        Worker now = worker.get();
        if (now != null && now.thread == Thread.currentThread() && !begin(now)) {
            throw new IllegalStateException(running.size() + " callbacks are already blocked, and may be deadlocked:"
                    + " do not wait in a callback, compose futures instead, as with thenCompose");
        }
    }

    /** Whether the caller is a callback: what waits for all of them must not be waited for here. */
    public boolean isWithin() {
        return running.contains(Thread.currentThread());
    }

    /** Looks whether a callback takes too long. The alarm stays set only while there is work. */
    private void look() {
        Worker now = worker.get();
        if (now == null) {
            if (!queue.isEmpty()) {
                begin(null);
            }
        } else if (now.isLate()) {
            Throwable place = now.place();
            begin(now);
            threads.start(() -> warn(place)); // The log may block, which the timer must not.
        } else {
            look.setWithin(now.nanosUntilLook());
        }
    }

    private static void warn(Throwable place) {
        LOG.warn(
                "a callback is blocking; callbacks must not block. Other callbacks now run concurrently with it. Stack trace:",
                place);
    }

    /** Lets another thread go on; false if there is none. Then there is no worker, and the next look tries again. */
    private boolean begin(@Nullable Worker before) {
        Worker next = new Worker();
        if (!worker.compareAndSet(before, next)) {
            return true;
        }
        boolean begun = hasFreeThread();
        if (begun && before == null) {
            submit(next);
        } else if (!begun || !threads.start(next)) {
            begun = false;
            worker.compareAndSet(next, null);
        }
        if (!begun || !running.isEmpty()) {
            look.setWithin(LOOK_NANOS);
        } else if (!look.isSet()) {
            look.setWithin(FIRST_LOOK_NANOS);
        }
        return begun;
    }

    private void submit(Worker next) {
        boolean isolated = isolatedUntilNanos - timer.nowNanos() > 0;
        if (!isolated || !threads.start(next)) {
            threads.submit(next);
        }
    }

    private boolean hasFreeThread() {
        boolean free = running.size() < MOST_THREADS;
        if (!free && !complained) {
            LOG.error("{} callbacks are blocked; further callbacks are queued until one returns", MOST_THREADS);
        }
        complained = !free;
        return free;
    }

    private static boolean step(Completion futures) {
        try {
            return futures.next();
        } catch (Throwable e) {
            LOG.error("a future could not be completed; this is a bug", e);
            return true;
        }
    }

    /** What is left completes all the same, on the caller's thread if there is no other. */
    public void stop() {
        stopped = true;
        Worker now = worker.get();
        if (now == null && !queue.isEmpty()) {
            look.setWithin(LOOK_NANOS);
            now = new Worker();
            if (worker.compareAndSet(null, now) && !threads.start(now)) {
                now.run();
            }
        } else if (now != null && threads.withdrawIfStranded(now)) {
            now.run();
        }
        releaseIfDone();
    }

    private void releaseIfDone() {
        if (stopped && queue.isEmpty()) {
            release.run();
        }
    }

    /** One turn: a thread's work on the queue, until it is empty or another thread has taken over. */
    private final class Worker implements CallbackThreads.Turn {
        private volatile @Nullable Thread thread;
        /** Written for each future, so without the price of a volatile: who looks may be a moment behind. */
        private final AtomicLong steps = new AtomicLong();

        private volatile long timedStepNanos;

        // These fields belong to the timer.
        private long stepsSeen = -1;
        private long lateAtNanos;
        private int looks;

        @Override
        public void run() {
            Thread current = Thread.currentThread();
            thread = current;
            running.add(current);
            try {
                work();
            } finally {
                running.remove(current);
            }
            // A thread that has added to the queue meanwhile may still have seen this worker.
            if (worker.compareAndSet(this, null) && !queue.isEmpty()) {
                begin(null);
            }
            releaseIfDone();
        }

        private void work() {
            long begun = 0;
            for (Completion first = queue.peek(); first != null && worker.get() == this; first = queue.peek()) {
                if (++begun <= TIMED_STEPS) {
                    timedStepNanos = timer.nowNanos();
                }
                steps.setRelease(begun);
                if (begun == TIMED_STEPS + 1) {
                    look.setWithin(LOOK_NANOS);
                }
                if (!step(first)) {
                    queue.remove(first);
                }
            }
        }

        @Override
        public void delayedOthers() {
            isolatedUntilNanos = timer.nowNanos() + ISOLATION_NANOS;
        }

        boolean isLate() {
            long step = steps.getAcquire();
            long now = timer.nowNanos();
            if (step == stepsSeen) {
                looks++;
            } else {
                stepsSeen = step;
                looks = 0;
                lateAtNanos = (step > 0 && step <= TIMED_STEPS ? timedStepNanos : now) + LATE_NANOS;
            }
            return step > 0 && looks >= LOOKS_BEFORE_LATE && (running.size() > 1 || now - lateAtNanos >= 0);
        }

        long nanosUntilLook() {
            long leftNanos = lateAtNanos - timer.nowNanos() - LOOKS_BEFORE_LATE * LOOK_NANOS;
            return stepsSeen > TIMED_STEPS || running.size() > 1 ? LOOK_NANOS : Math.max(LOOK_NANOS, leftNanos);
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
