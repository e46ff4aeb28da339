package io.thalweg.broker.schema;

import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.schema.format.SchemaException.Kind;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The threads that parse and compare schemas. An unused pool has no threads, and loads no library.
 *
 * <p>A task that exceeds its time is not merely abandoned: the formats check the deadline as they work, so the thread
 * becomes free.
 */
public final class SchemaPool implements AutoCloseable {

    static final int THREADS = 2;
    static final int MAX_WAITING_TASKS = 256;
    static final int TIMEOUT_SECONDS = 5;

    /** Named types can form a chain that is much deeper than the text, and the libraries follow it recursively. */
    private static final long STACK_BYTES = 4L * 1024 * 1024;

    private final LongSupplier nanoClock;
    private final ThreadPoolExecutor threads;
    private final Set<SchemaFormat> loadedFormats = ConcurrentHashMap.newKeySet();

    public SchemaPool(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(MAX_WAITING_TASKS), task -> {
                    Thread thread = new Thread(null, task, "thalweg-schema-check", STACK_BYTES);
                    thread.setDaemon(true);
                    return thread;
                });
        threads.allowCoreThreadTimeOut(true);
    }

    /** Runs a task, which must not block. The result fails with a {@link SchemaException}, or as the task does. */
    public <T> CompletableFuture<T> submit(Function<SchemaChecker, T> task) {
        long submittedNanos = nanoClock.getAsLong();
        try {
            return CompletableFuture.supplyAsync(() -> run(task, submittedNanos), threads);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.failedFuture(busy());
        }
    }

    private <T> T run(Function<SchemaChecker, T> task, long submittedNanos) {
        if (threads.isShutdown() || expired(submittedNanos)) {
            throw busy();
        }
        var startNanos = new AtomicLong(nanoClock.getAsLong());
        try {
            return task.apply(
                    new SchemaChecker(() -> checkDeadline(startNanos.get()), format -> load(format, startNanos)));
        } catch (StackOverflowError overflow) {
            throw SchemaException.tooDeep();
        }
    }

    /** Loading can take seconds on a busy broker, which is not the schema's fault, so it restarts the task's time. */
    private void load(SchemaFormat format, AtomicLong startNanos) {
        if (!loadedFormats.contains(format)) {
            SchemaChecker.loadLibraries(format);
            loadedFormats.add(format);
            startNanos.set(nanoClock.getAsLong());
        }
    }

    private void checkDeadline(long startNanos) {
        if (threads.isShutdown()) {
            throw busy();
        }
        if (expired(startNanos)) {
            throw new SchemaException(
                    Kind.TOO_SLOW,
                    "The schema check was stopped after " + TIMEOUT_SECONDS + " s. Simplify the schema or, with a"
                            + " transitive compatibility level, delete versions that are no longer used.");
        }
    }

    private boolean expired(long sinceNanos) {
        return nanoClock.getAsLong() - sinceNanos > TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    }

    private SchemaException busy() {
        String cause = threads.isShutdown() ? "is shutting down" : "is busy checking other schemas";
        return new SchemaException(Kind.BUSY, "The broker " + cause + ". Retry the request.");
    }

    /** Fails the running and waiting tasks, and waits for the threads to end. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
