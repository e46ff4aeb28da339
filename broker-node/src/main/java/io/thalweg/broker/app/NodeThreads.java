package io.thalweg.broker.app;

import io.thalweg.broker.log.StorageFault;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads of a broker outside its data plane: few, named, and telling of bugs. They end with the {@link Assembly}.
 * Pools serve requests, so what one of their tasks throws is the failure of that request, unless it is an {@link Error}
 * or a fault of the store. Timers do what the broker cannot live without, so whatever their tasks throw is fatal.
 */
final class NodeThreads {

    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);
    private static final int IDLE_SECONDS = 30;
    private static final int TERMINATION_TIMEOUT_SECONDS = 2;

    private final int broker;
    private final Assembly assembly;
    private final Consumer<Throwable> onFatal;

    NodeThreads(int broker, Assembly assembly, Consumer<Throwable> onFatal) {
        this.broker = broker;
        this.assembly = assembly;
        this.onFatal = onFatal;
    }

    /** A bounded pool whose idle threads end. */
    ExecutorService pool(String name, int threads) {
        ThreadPoolExecutor pool = newPool(name, threads);
        return assembly.add(name + " threads", pool, () -> terminate(name, pool));
    }

    /** A pool whose tasks are never interrupted, because an interrupt closes the file of the log that is being read. */
    ExecutorService uninterruptedPool(String name, int threads) {
        ThreadPoolExecutor pool = newPool(name, threads);
        return assembly.add(name + " threads", pool, () -> {
            pool.getQueue().clear();
            pool.shutdown();
            awaitTermination(name, pool);
        });
    }

    private ThreadPoolExecutor newPool(String name, int threads) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        named(name, this::onRequestFailed)) {
                    @Override
                    public void execute(Runnable task) {
                        try {
                            super.execute(task);
                        } catch (OutOfMemoryError e) {
                            // No thread could be made. Whoever calls may keep the error to itself, and nobody would be
                            // served any more.
                            onFatal.accept(e);
                            throw e;
                        }
                    }
                };
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** One thread that also keeps time. */
    ScheduledExecutorService timer(String name) {
        ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, named(name, onFatal)) {
            @Override
            protected void afterExecute(Runnable task, @Nullable Throwable problem) {
                super.afterExecute(task, problem);
                reportFailure(task);
            }
        };
        timer.setRemoveOnCancelPolicy(true);
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return assembly.add(
                name + " thread",
                Executors.unconfigurableScheduledExecutorService(timer),
                () -> terminate(name, timer));
    }

    /** Waits for running tasks, because they may use the store or the data directory, which are released next. */
    private static void terminate(String name, ExecutorService executor) throws InterruptedException {
        executor.shutdownNow();
        awaitTermination(name, executor);
    }

    private static void awaitTermination(String name, ExecutorService executor) throws InterruptedException {
        if (!executor.awaitTermination(TERMINATION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A {} thread is still running {} s after its shutdown", name, TERMINATION_TIMEOUT_SECONDS);
        }
    }

    /** A scheduled executor keeps what a task throws to itself; nobody would ever hear of the bug. */
    private void reportFailure(Runnable task) {
        if (!(task instanceof Future<?> future) || !future.isDone() || future.isCancelled()) {
            return;
        }
        try {
            future.get();
        } catch (ExecutionException e) {
            onFatal.accept(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onRequestFailed(Throwable cause) {
        if (cause instanceof Error || cause instanceof StorageFault) {
            onFatal.accept(cause);
        } else {
            LOG.error(
                    "A request failed and its caller may not have received a response; the broker continues to run."
                            + " This is a bug.",
                    cause);
        }
    }

    private ThreadFactory named(String name, Consumer<Throwable> onFailure) {
        AtomicInteger next = new AtomicInteger(1);
        return task -> {
            Thread thread = new Thread(task, "b" + broker + "-" + name + "-" + next.getAndIncrement());
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((failed, cause) -> onFailure.accept(cause));
            return thread;
        };
    }
}
