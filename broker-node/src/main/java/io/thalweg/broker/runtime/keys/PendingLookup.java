package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.keys.KeyIndex;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyedLog;
import io.thalweg.broker.log.NotCached;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A lookup that has no outcome yet. Only {@link #isLoading} is shared between threads. */
final class PendingLookup {
    private final KeyLookup lookup;
    private final long deadlineNanos;
    private final CompletableFuture<KeyLookup.Status> outcome = new CompletableFuture<>();
    private volatile boolean loading;

    PendingLookup(KeyLookup lookup, long deadlineNanos) {
        this.lookup = lookup;
        this.deadlineNanos = deadlineNanos;
    }

    CompletableFuture<KeyLookup.Status> outcome() {
        return outcome;
    }

    boolean isLoading() {
        return loading;
    }

    /**
     * Continues the lookup, and completes it if it is final or out of time.
     *
     * @param wake runs when a batch that the lookup waits for is loaded
     */
    KeyLookup.Status advance(@Nullable KeyIndex index, Supplier<KeyedLog> replica, long nowNanos, Runnable wake) {
        KeyLookup.Status status = KeyLookup.Status.UNFINISHED;
        try {
            status = loading ? status : lookup.advance(index, replica);
        } catch (NotCached miss) {
            loading = true;
            miss.awaitedBy(wake);
            miss.whenLoaded(() -> {
                loading = false;
                wake.run();
            });
        }
        if (status.isFinal() || nowNanos - deadlineNanos >= 0) {
            outcome.complete(status);
        }
        return status;
    }
}
