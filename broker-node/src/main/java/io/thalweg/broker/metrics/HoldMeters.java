package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import java.util.function.LongSupplier;

/** The meters of the records that readers keep from retention, or lose to it. */
public final class HoldMeters {

    private HoldMeters() {}

    public static void register(MetricsRegistry metrics, LongSupplier heldBytes, LongSupplier lostRecords) {
        Gauge.builder("thalweg.retention.held.bytes", heldBytes::getAsLong)
                .description("Expired bytes that the partitions led by this broker keep on disk for groups and queues")
                .register(metrics.meters());
        // Micrometer refers to the observed object only weakly.
        FunctionCounter.builder("thalweg.retention.unread.records", metrics, _ -> (double) lostRecords.getAsLong())
                .description("Records that retention has deleted before a group in use had read them")
                .register(metrics.meters());
    }
}
