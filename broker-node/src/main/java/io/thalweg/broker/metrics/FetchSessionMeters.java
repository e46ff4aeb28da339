package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import java.util.function.LongSupplier;

/** Meters of the Kafka port's fetch sessions. */
public final class FetchSessionMeters {

    private FetchSessionMeters() {}

    public static void register(MetricsRegistry metrics, LongSupplier sessions, LongSupplier rejections) {
        // The counter refers to its object weakly, so the gauge keeps that object alive.
        Sources sources = new Sources(sessions, rejections);
        Gauge.builder("thalweg.kafka.fetch.sessions", sources, held ->
                        (double) held.sessions().getAsLong())
                .strongReference(true)
                .description("Open fetch sessions of Kafka consumers")
                .register(metrics.meters());
        FunctionCounter.builder("thalweg.kafka.fetch.sessions.rejected", sources, held ->
                        (double) held.rejections().getAsLong())
                .description("Fetches that were denied a session because of the memory limit")
                .register(metrics.meters());
    }

    private record Sources(LongSupplier sessions, LongSupplier rejections) {}
}
