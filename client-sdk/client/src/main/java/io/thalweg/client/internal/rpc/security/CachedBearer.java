package io.thalweg.client.internal.rpc.security;

import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.Timeouts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps a credential until it is due or refused. All calls share one fetch of the next. Thread-safe. */
final class CachedBearer {

    private static final Logger LOG = LoggerFactory.getLogger(CachedBearer.class);

    /** While the old one may still be good, a slow identity provider must not hold up a change of leader. */
    private static final long RENEWAL_WAIT_MILLIS = 100;

    private final Supplier<CompletableFuture<Bearer>> source;
    private final Clocks clocks;
    private final AtomicReference<@Nullable CompletableFuture<Bearer>> fetching = new AtomicReference<>();
    private volatile @Nullable Bearer current;
    private volatile boolean warned;

    /** @param source returns at once */
    CachedBearer(Supplier<CompletableFuture<Bearer>> source, Clocks clocks) {
        this.source = source;
        this.clocks = clocks;
    }

    /** The credential for a call that begins now. The future is the caller's own. */
    CompletableFuture<Bearer> get() {
        Bearer known = current;
        if (known == null || known.wasRefused()) {
            return fetch().copy();
        }
        if (!known.isDue(clocks.nowNanos())) {
            return CompletableFuture.completedFuture(known);
        }
        return Timeouts.completeOnTimeout(
                fetch().exceptionally(failure -> keep(known, failure)),
                known,
                RENEWAL_WAIT_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    private Bearer keep(Bearer known, Throwable failure) {
        if (!warned) {
            warned = true;
            LOG.warn(
                    "cannot refresh the credential; the previous one remains in use: {}",
                    BrokerError.from(failure).message());
        }
        return known;
    }

    private CompletableFuture<Bearer> fetch() {
        CompletableFuture<Bearer> mine = new CompletableFuture<>();
        CompletableFuture<Bearer> other = fetching.compareAndExchange(null, mine);
        if (other != null) {
            return other;
        }
        CompletableFuture.completedFuture(source).thenCompose(Supplier::get).whenComplete((fresh, failure) -> {
            if (failure == null) {
                current = fresh;
                warned = false;
                fetching.set(null);
                mine.complete(fresh);
            } else {
                fetching.set(null);
                mine.completeExceptionally(failure);
            }
        });
        return mine;
    }
}
