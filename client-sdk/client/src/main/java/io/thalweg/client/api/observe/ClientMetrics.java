package io.thalweg.client.api.observe;

import java.util.List;

/**
 * The metrics of a client and of everything created from it. Thread-safe. Applications must not implement this
 * interface.
 */
public interface ClientMetrics {
    /** Returns the current metrics, sorted by name. */
    List<Metric> all();

    /** Registers a listener, which is notified of the existing metrics and then of every change. */
    void addListener(MetricListener listener);

    /** Unregisters a listener, after notifying it of the removal of every metric. */
    void removeListener(MetricListener listener);
}
