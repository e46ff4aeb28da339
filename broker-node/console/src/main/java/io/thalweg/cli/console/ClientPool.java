package io.thalweg.cli.console;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Credentials;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A client for each credential that is in use, and one for all who have none. Clients have threads and connections, so
 * there are few, and none for long after its last call. Thread-safe.
 */
final class ClientPool {
    private static final long HEAP_BYTES_PER_CLIENT = 32L << 20;
    /** Without sticky sessions, every broker serves every user. */
    private static final int MOST =
            (int) Math.max(16, Math.min(64, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_CLIENT));
    /** A client remembers every topic that it was asked about, so it must not live for ever. */
    private static final int MOST_CALLS = 2_000;

    private final Function<@Nullable Credentials, ThalwegClient> connect;
    /** The least recently used first. Credentials are equal only to themselves. Guarded by this. */
    private final Map<@Nullable Credentials, Pooled> clients = new LinkedHashMap<>(MOST, 1, true);

    private boolean closed;

    private static final class Pooled {
        private final CompletableFuture<ThalwegClient> client = new CompletableFuture<>();
        private final AtomicBoolean connecting = new AtomicBoolean();
        /** The pool, and the calls under way. */
        private final AtomicInteger holders = new AtomicInteger(1);

        private int calls;
        private int callsAtSweep;

        void release() {
            if (holders.decrementAndGet() == 0) {
                client.thenAccept(open -> open.close(Duration.ZERO));
            }
        }
    }

    ClientPool(Function<@Nullable Credentials, ThalwegClient> connect) {
        this.connect = connect;
    }

    <T> T with(@Nullable Credentials credentials, Function<ThalwegClient, T> call) {
        Pooled pooled = hold(credentials);
        try {
            if (!pooled.connecting.getAndSet(true)) {
                pooled.client.completeAsync(() -> connect.apply(credentials), Runnable::run);
            }
            return call.apply(pooled.client.join());
        } finally {
            pooled.release();
        }
    }

    private synchronized Pooled hold(@Nullable Credentials credentials) {
        if (closed) {
            throw ThalwegException.of(ErrorReason.BROKER_NOT_READY, "this broker is shutting down");
        }
        dropIf(pooled -> pooled.calls >= MOST_CALLS || pooled.client.isCompletedExceptionally());
        Pooled pooled = clients.computeIfAbsent(credentials, absent -> new Pooled());
        pooled.calls++;
        pooled.holders.incrementAndGet();
        dropIf(eldest -> clients.size() > MOST);
        return pooled;
    }

    synchronized void drop(Credentials credentials) {
        Pooled pooled = clients.remove(credentials);
        if (pooled != null) {
            pooled.release();
        }
    }

    /** Closes those that had no call since the last sweep; true if any is left. */
    synchronized boolean sweep() {
        dropIf(pooled -> pooled.calls == pooled.callsAtSweep);
        clients.values().forEach(pooled -> pooled.callsAtSweep = pooled.calls);
        return !clients.isEmpty();
    }

    synchronized void close() {
        closed = true;
        dropIf(pooled -> true);
    }

    /** Closing a client does not wait. */
    private void dropIf(Predicate<Pooled> unwanted) {
        for (Iterator<Pooled> all = clients.values().iterator(); all.hasNext(); ) {
            Pooled pooled = all.next();
            if (unwanted.test(pooled)) {
                all.remove();
                pooled.release();
            }
        }
    }
}
