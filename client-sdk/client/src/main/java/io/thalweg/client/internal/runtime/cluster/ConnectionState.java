package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.client.api.observe.StateListener;
import io.thalweg.client.internal.retry.BrokerError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of a client, and who wants to hear of it. Thread-safe; listeners run as callbacks, without the lock. */
public final class ConnectionState {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionState.class);

    private final Callbacks callbacks;
    private final List<StateListener> listeners = new ArrayList<>();
    private volatile ClientState state = ClientState.CONNECTING;
    private volatile @Nullable BrokerError failure;
    /** Complete while connected; replaced when the connection is lost. */
    private CompletableFuture<Void> connected = new CompletableFuture<>();

    ConnectionState(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    public ClientState state() {
        return state;
    }

    /** Why the last round over all brokers failed, while none answers. */
    public Optional<ThalwegException> failure() {
        return Optional.ofNullable(failure).map(BrokerError::toException);
    }

    /** Completes when a broker answers, now or later; fails when the client is closed. */
    public synchronized CompletableFuture<Void> connected() {
        return state == ClientState.CONNECTED ? CompletableFuture.allOf() : callbacks.handOver(connected);
    }

    public void addListener(StateListener listener) {
        Objects.requireNonNull(listener, "the listener must not be null");
        synchronized (this) {
            if (state != ClientState.CLOSED) {
                listeners.add(listener);
                tell(listener);
                return;
            }
        }
        tell(listener);
    }

    public synchronized void removeListener(StateListener listener) {
        listeners.remove(listener);
    }

    synchronized void become(ClientState next, @Nullable BrokerError why) {
        if (state == ClientState.CLOSED) {
            return;
        }
        failure = why;
        if (next == state) {
            return;
        }
        if (state == ClientState.CONNECTED) {
            connected = new CompletableFuture<>();
        }
        state = next;
        listeners.forEach(this::tell);
        if (next == ClientState.CONNECTED) {
            connected.complete(null);
        } else if (next == ClientState.CLOSED) {
            connected.completeExceptionally(ThalwegException.of(ErrorReason.CLOSED, "the client is closed"));
        }
    }

    private void tell(StateListener listener) {
        ClientState now = state;
        ThalwegException cause = failure().orElse(null);
        callbacks.run(() -> {
            try {
                listener.onStateChange(now, cause);
            } catch (Throwable e) {
                LOG.warn("a state listener failed at {}", now, e);
            }
        });
    }
}
