package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.thalweg.broker.runtime.keys.KeyIndexes;

/** Meters of the key indexes. */
public final class KeyMeters {
    private KeyMeters() {}

    public static void register(MetricsRegistry metrics, KeyIndexes indexes) {
        Gauge.builder("thalweg.key.index.lag", indexes::lag)
                .description("Committed offsets that the key indexes of this broker's replicas do not cover yet")
                .register(metrics.meters());
        FunctionCounter.builder("thalweg.key.index.records", indexes, KeyIndexes::indexedRecords)
                .description("Records that this broker has added to key indexes, including rebuilds")
                .register(metrics.meters());
    }
}
