package io.thalweg.broker.runtime.keys;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The threads of the key indexes. Tasks that arrive during the shutdown are dropped.
 *
 * @param lookups serves calls, and indexes the records that they wait for
 * @param indexers follows the logs, and builds indexes
 * @param store one thread that opens, flushes and closes the store
 * @param timer must not be blocked
 */
public record KeyThreads(Executor lookups, Executor indexers, Executor store, ScheduledExecutorService timer) {
    static void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException stopping) {
            // The broker fails the calls that are left.
        }
    }

    void later(long delayMillis, Runnable task) {
        run(delayed -> timer.schedule(delayed, delayMillis, TimeUnit.MILLISECONDS), task);
    }
}
