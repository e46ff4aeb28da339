package io.thalweg.client.api.observe;

/**
 * Exports metrics to a metrics library. It is called on the client's threads, so it must be thread-safe and must not
 * block.
 */
public interface MetricListener {
    /** Called when a metric is added. Another thread may report the first samples shortly before this call. */
    default void onAdded(Metric metric) {}

    /**
     * Called when a metric is removed, for example the lag of a revoked partition, or any metric of a closed client.
     */
    default void onRemoved(Metric metric) {}

    /** Called for each sample of a summary or a timer. Timer samples are in seconds. */
    default void onSample(Metric metric, double value) {}
}
