package io.thalweg.cli.copy;

import io.thalweg.client.api.ThalwegException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs blocking work on a few threads. */
public final class Workers {

    /** Each may hold some segments in memory, and a command has a small heap. */
    public static final int THREADS = 4;

    private Workers() {}

    /** The results in the order of the items. After a failure no item is begun; the first failure is thrown. */
    public static <T, R> List<R> map(Collection<T> items, Function<T, R> work) {
        ExecutorService pool = Executors.newFixedThreadPool(THREADS);
        var failure = new AtomicReference<Throwable>();
        List<CompletableFuture<R>> results = new ArrayList<>();
        for (T item : items) {
            results.add(CompletableFuture.supplyAsync(() -> unlessFailed(() -> work.apply(item), failure), pool));
        }
        pool.shutdown();
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .handle((all, thrown) -> true)
                .join();
        rethrow(failure.get());
        return results.stream().map(CompletableFuture::join).toList();
    }

    private static <R> R unlessFailed(Supplier<R> work, AtomicReference<Throwable> failure) {
        rethrow(failure.get());
        try {
            return work.get();
        } catch (RuntimeException | Error e) {
            failure.compareAndSet(null, e);
            throw e;
        }
    }

    /** As {@link #map}, without results. */
    public static <T> void each(Collection<T> items, java.util.function.Consumer<T> work) {
        map(items, item -> {
            work.accept(item);
            return true;
        });
    }

    /** Throws what another thread has caught, if anything. */
    public static void rethrow(@Nullable Throwable unchecked) {
        if (unchecked instanceof RuntimeException exception) {
            throw exception;
        }
        if (unchecked instanceof Error error) {
            throw error;
        }
    }

    /** Waits for a call of the library, which has a timeout of its own. */
    public static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw ThalwegException.from(e);
        }
    }
}
