package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Replaces the timeouts of {@link CompletableFuture}. Their thread never ends, and keeps the class loader of the code
 * that first needed it, so an undeployed application would stay in memory. This thread ends when it is idle.
 */
public final class Timeouts {
    private static final long IDLE_SECONDS = 1;
    private static final ScheduledThreadPoolExecutor TIMER = timer();

    private Timeouts() {}

    /** As {@link CompletableFuture#orTimeout}. */
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeout, TimeUnit unit) {
        return unlessDone(future, () -> future.completeExceptionally(new TimeoutException()), timeout, unit);
    }

    /** As {@link CompletableFuture#completeOnTimeout}. */
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long timeout, TimeUnit unit) {
        return unlessDone(future, () -> future.complete(value), timeout, unit);
    }

    private static <T> CompletableFuture<T> unlessDone(
            CompletableFuture<T> future, Runnable complete, long timeout, TimeUnit unit) {
        if (!future.isDone()) {
            ScheduledFuture<?> scheduled = TIMER.schedule(complete, timeout, unit);
            future.whenComplete((value, failure) -> scheduled.cancel(false));
        }
        return future;
    }

    private static ScheduledThreadPoolExecutor timer() {
        var timer = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "thalweg-timeouts");
            thread.setDaemon(true);
            return thread;
        });
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }
}
