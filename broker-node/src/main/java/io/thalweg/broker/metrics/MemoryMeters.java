package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.Gauge;
import java.util.function.LongSupplier;

/** Meters of the bounded buffers of a broker: what each holds, and its bound. */
public final class MemoryMeters {

    private MemoryMeters() {}

    /**
     * Registers the meters of one buffer.
     *
     * @param part its name
     * @param held bytes that it holds now
     * @param limitBytes the most that it may hold
     */
    public static void register(MetricsRegistry metrics, String part, LongSupplier held, long limitBytes) {
        Gauge.builder("thalweg.memory.bytes", held::getAsLong)
                .description("Memory used by a component of the broker")
                .tag("part", part)
                .register(metrics.meters());
        Gauge.builder("thalweg.memory.limit.bytes", () -> limitBytes)
                .description("Memory limit of the component")
                .tag("part", part)
                .register(metrics.meters());
    }
}
