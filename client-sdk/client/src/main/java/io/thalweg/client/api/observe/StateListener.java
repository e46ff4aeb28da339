package io.thalweg.client.api.observe;

import io.thalweg.client.api.ThalwegException;
import org.jspecify.annotations.Nullable;

/** A callback that receives the state of a client when it is registered, and then every change in order. */
@FunctionalInterface
public interface StateListener {
    /**
     * Runs on a virtual thread, and must not block. Exceptions are logged.
     *
     * @param cause the cause of the state {@code DISCONNECTED} or {@code REFUSED}, otherwise null
     */
    void onStateChange(ClientState state, @Nullable ThalwegException cause);
}
