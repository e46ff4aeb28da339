package io.thalweg.spring;

import io.thalweg.client.api.listener.Listener;
import java.util.Map;

/**
 * A bean that holds the listeners of all {@link ThalwegListener} methods. Applications must not implement this
 * interface.
 */
public interface ThalwegListeners {
    /** Returns the listeners that have been started, by id. */
    Map<String, Listener> all();

    /**
     * The listener with this id.
     *
     * @throws IllegalArgumentException if there is none
     */
    default Listener get(String id) {
        Listener listener = all().get(id);
        if (listener == null) {
            throw new IllegalArgumentException("no listener " + id + " was started, only " + all().keySet());
        }
        return listener;
    }

    /** Starts every listener that is not running because it failed, was closed, or {@code auto-startup} is disabled. */
    void start();
}
