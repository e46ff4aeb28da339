package io.thalweg.broker.rpc.access;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.proto.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Runs asynchronous changes one after the other, in order of arrival. Bounded, thread-safe, never blocks. */
final class ChangeQueue {

    static final int MOST_WAITING = 128;

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicReference<CompletableFuture<Void>> last =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    /** Fails with {@code OVERLOADED} when the queue is full. */
    <T> CompletableFuture<T> add(Supplier<CompletableFuture<T>> change) {
        if (waiting.incrementAndGet() > MOST_WAITING) {
            waiting.decrementAndGet();
            return CompletableFuture.failedFuture(new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_OVERLOADED, "Too many access changes are pending; try again later.")));
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        return last.getAndSet(ended).thenCompose(previous -> change.get()).whenComplete((outcome, problem) -> {
            waiting.decrementAndGet();
            ended.complete(null);
        });
    }
}
