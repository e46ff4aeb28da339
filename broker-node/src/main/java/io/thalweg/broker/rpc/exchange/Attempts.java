package io.thalweg.broker.rpc.exchange;

import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The retry loop of forwarded calls. Attempts do not overlap, and no thread blocks. */
public final class Attempts {
    private Attempts() {}

    /**
     * Completes {@code result} with the first successful attempt. An attempt that throws has failed.
     *
     * @param onFailure receives the failure and the next attempt; it must schedule that attempt or fail the result
     */
    public static <T> void run(
            CompletableFuture<T> result,
            Supplier<CompletableFuture<T>> attempt,
            BiConsumer<Throwable, Runnable> onFailure) {
        CompletableFuture.completedFuture(attempt).thenCompose(Supplier::get).whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                onFailure.accept(failure, () -> run(result, attempt, onFailure));
            }
        });
    }
}
