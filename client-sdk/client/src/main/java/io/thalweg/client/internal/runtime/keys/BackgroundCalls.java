package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.batching.Interrupts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs blocking calls on virtual threads, a limited number at a time. Thread-safe. */
final class BackgroundCalls {
    static final Executor THREADS =
            task -> Thread.ofVirtual().name("thalweg-keys").start(task);
    static final int PARALLEL_READS = 64;

    /** Each running append needs a producer id of its own. */
    private final Semaphore permits = new Semaphore(AppendIds.MAX_IDLE, true);

    <T> CompletableFuture<T> start(Supplier<T> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    permits.acquireUninterruptibly();
                    try {
                        return call.get();
                    } finally {
                        permits.release();
                    }
                },
                THREADS);
    }

    /** Returns the results in the order of the arguments. The first failure ends the reads. */
    static <A, T> List<T> readAll(List<A> arguments, int parallel, Function<A, T> read) {
        List<CompletableFuture<T>> calls = new ArrayList<>();
        List<T> results = new ArrayList<>();
        try {
            while (results.size() < arguments.size()) {
                while (calls.size() < Math.min(arguments.size(), results.size() + parallel)) {
                    A argument = arguments.get(calls.size());
                    calls.add(CompletableFuture.supplyAsync(() -> read.apply(argument), THREADS));
                }
                results.add(calls.get(results.size()).get());
            }
            return results;
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor("the records of keys", false);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        }
    }
}
