package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/** Meters of what can run out, or is missing, before anybody feels it. */
public final class RoomMeters {

    private RoomMeters() {}

    /** Registers the free space of the data folder's file system. */
    public static void disk(MetricsRegistry metrics, LongSupplier freeBytes) {
        Gauge.builder("thalweg.disk.free.bytes", freeBytes::getAsLong)
                .description("Free space of the file system of data.dir")
                .register(metrics.meters());
    }

    /** Registers the delay that the disk watchdog measures. */
    public static void diskDelay(MetricsRegistry metrics, LongSupplier millis) {
        Gauge.builder("thalweg.disk.delay.seconds", () -> millis.getAsLong() / 1_000.0)
                .description("Duration of the last disk probe, or age of the running one")
                .register(metrics.meters());
    }

    /** Registers the size of that file system. */
    public static void diskSize(MetricsRegistry metrics, LongSupplier totalBytes) {
        Gauge.builder("thalweg.disk.size.bytes", totalBytes::getAsLong)
                .description("Size of the file system of data.dir")
                .register(metrics.meters());
    }

    /**
     * Registers the connections of one port.
     *
     * @param port its name
     * @param open how many there are
     * @param most how many there may be
     */
    public static void connections(MetricsRegistry metrics, String port, IntSupplier open, int most) {
        Gauge.builder("thalweg.connections", open::getAsInt)
                .description("Open connections to a port of this broker")
                .tag("port", port)
                .register(metrics.meters());
        Gauge.builder("thalweg.connections.limit", () -> most)
                .description("Connection limit of the port")
                .tag("port", port)
                .register(metrics.meters());
    }

    /** Registers the connections of one port that were closed for lack of direct memory. */
    public static void outOfMemory(MetricsRegistry metrics, String port, LongAdder closed) {
        FunctionCounter.builder("thalweg.connections.out.of.memory", closed, LongAdder::sum)
                .description("Connections that were closed for lack of direct memory")
                .tag("port", port)
                .register(metrics.meters());
    }

    public static void heapAfterCollection(MetricsRegistry metrics, LongSupplier bytes) {
        Gauge.builder("thalweg.heap.after.gc.bytes", bytes::getAsLong)
                .description("Heap in use after the latest garbage collection")
                .register(metrics.meters());
    }

    /** Registers the warning about a resource of the process. */
    public static void nearLimit(MetricsRegistry metrics, String resource, BooleanSupplier warns) {
        Gauge.builder("thalweg.resource.near.limit", () -> warns.getAsBoolean() ? 1 : 0)
                .description("1 while the broker warns that it is close to the limit of heap or open_files")
                .tag("resource", resource)
                .register(metrics.meters());
    }

    /**
     * Registers the voters of the metadata.
     *
     * @param voters how many there are, as far as this broker knows
     * @param votes whether this broker is one of them
     */
    public static void voters(MetricsRegistry metrics, IntSupplier voters, BooleanSupplier votes) {
        Gauge.builder("thalweg.metadata.voters", voters::getAsInt)
                .description("Metadata voters known to this broker")
                .register(metrics.meters());
        Gauge.builder("thalweg.metadata.votes", () -> votes.getAsBoolean() ? 1 : 0)
                .description("1 while this broker is a metadata voter; the sum over all brokers is the number of live"
                        + " voters")
                .register(metrics.meters());
    }
}
