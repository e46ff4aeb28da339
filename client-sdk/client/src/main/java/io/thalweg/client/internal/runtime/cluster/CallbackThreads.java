package io.thalweg.client.internal.runtime.cluster;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the callbacks of all clients. A client with callbacks takes a turn, which lasts until it has none left. A client
 * has one turn at a time, so its order does not depend on the threads.
 *
 * <p>Normally one thread, the primary, runs all turns. If a turn has waited for a whole check interval, the number of
 * threads doubles, and a new one becomes the primary. The others end when no turn waits. Thread-safe.
 */
final class CallbackThreads {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackThreads.class);
    private static final long CHECK_NANOS = 20_000_000;
    private static final long IDLE_NANOS = 10_000_000_000L;

    /** The work of one client. */
    interface Turn extends Runnable {
        /** Reports that this turn has been running for a whole check interval while others waited. */
        void delayedOthers();
    }

    private final ThreadPoolExecutor pool;
    private final Alarm check;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition turnAdded = lock.newCondition();
    private final Queue<Turn> waiting = new ArrayDeque<>();
    private volatile @Nullable Runner primary;
    private int runners;
    /** How many of the turns that waited at the last check still wait. */
    private int overdue;

    private @Nullable Turn runningAtLastCheck;
    private boolean stopped;
    /** Without a thread, each check tries again; one line in the log is enough. */
    private volatile boolean complained;

    CallbackThreads(AlarmTimer timer, ThreadFactory factory) {
        check = new Alarm(timer, this::check);
        pool = new ThreadPoolExecutor(
                0, Integer.MAX_VALUE, IDLE_NANOS, TimeUnit.NANOSECONDS, new SynchronousQueue<>(), factory);
    }

    /** Runs a turn after those that wait. */
    void submit(Turn turn) {
        lock.lock();
        try {
            waiting.add(turn);
            Runner runner = primary;
            if (runner == null ? !startPrimary() : runner.turn != null || waiting.size() > 1) {
                watch();
            }
            turnAdded.signal();
        } finally {
            lock.unlock();
        }
    }

    /** Runs a task on a thread of its own. Returns false if the process cannot start one, which is an Error. */
    boolean start(Runnable task) {
        try {
            pool.execute(task);
            complained = false;
            return true;
        } catch (RuntimeException | Error e) {
            if (!complained) {
                complained = true;
                LOG.error("no thread is available to complete futures; callbacks are queued until one is", e);
            }
            return false;
        }
    }

    /** Takes a turn back if it waits and no thread can run it. */
    boolean withdrawIfStranded(Turn turn) {
        lock.lock();
        try {
            return primary == null && waiting.contains(turn) && !startPrimary() && waiting.remove(turn);
        } finally {
            lock.unlock();
        }
    }

    /** The calling thread is about to wait. If it is the primary, other clients get a new one without a delay. */
    void beforeWaiting() {
        Runner runner = primary;
        if (runner == null || runner.thread != Thread.currentThread()) {
            return;
        }
        lock.lock();
        try {
            if (primary == runner) {
                primary = null;
                if (!waiting.isEmpty()) {
                    startPrimary();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void watch() {
        if (!check.isSet()) {
            check.setWithin(CHECK_NANOS);
        }
    }

    private void check() {
        lock.lock();
        try {
            Runner runner = primary;
            Turn running = runner == null ? null : runner.turn;
            if (!waiting.isEmpty() && runner == null) {
                startPrimary();
            } else if (overdue > 0 && running != null) {
                if (running == runningAtLastCheck) {
                    running.delayedOthers();
                }
                int missing = Math.min(runners, overdue);
                while (missing > 0 && startPrimary()) {
                    missing--;
                }
            }
            overdue = waiting.size();
            runningAtLastCheck = waiting.isEmpty() ? null : running;
            if (!waiting.isEmpty()) {
                watch();
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean startPrimary() {
        Runner runner = new Runner();
        boolean started = start(runner);
        if (started) {
            primary = runner;
            runners++;
        }
        return started;
    }

    /** Lets the threads end once they are idle. A turn that comes later still runs. */
    void stop() {
        pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        lock.lock();
        try {
            stopped = true;
            turnAdded.signal();
        } finally {
            lock.unlock();
        }
    }

    private final class Runner implements Runnable {
        private volatile @Nullable Thread thread;
        private @Nullable Turn turn;

        @Override
        public void run() {
            thread = Thread.currentThread();
            for (Turn next = take(); next != null; next = take()) {
                next.run();
            }
        }

        /** Returns null if this runner has ended. */
        private @Nullable Turn take() {
            Thread.interrupted(); // A callback's interrupt must not reach the next client.
            lock.lock();
            try {
                turn = null;
                long leftNanos = IDLE_NANOS;
                while (waiting.isEmpty() && primary == this && !stopped && leftNanos > 0) {
                    leftNanos = await(leftNanos);
                }
                turn = waiting.poll();
                overdue = Math.max(0, overdue - 1);
                if (turn == null) {
                    runners--;
                    primary = primary == this ? null : primary;
                }
                return turn;
            } finally {
                lock.unlock();
            }
        }

        @SuppressWarnings("WaitNotInLoop") // The caller loops.
        private long await(long nanos) {
            try {
                return turnAdded.awaitNanos(nanos);
            } catch (InterruptedException e) {
                LOG.debug("the callback thread was interrupted; the interrupt is ignored", e);
                return nanos;
            }
        }
    }
}
