package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.thalweg.broker.log.StorageUsage;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Meters of the store's use of the disk and of its garbage collection. */
public final class StoreMeters {
    private static final double MILLIS_PER_SECOND = 1_000;

    private StoreMeters() {}

    /** @param usage the caller keeps a reference to it, because a counter holds it weakly */
    public static void register(MetricsRegistry metrics, Supplier<StorageUsage> usage) {
        Gauge.builder("thalweg.store.live.bytes", () -> usage.get().liveBytes())
                .description("Bytes of the batches that the replicas on this broker retain")
                .register(metrics.meters());
        Gauge.builder("thalweg.store.dead.bytes", () -> usage.get().deadBytes())
                .description("Bytes in data files that garbage collection could free")
                .register(metrics.meters());
        Gauge.builder(
                        "thalweg.store.erasure.overdue.seconds",
                        () -> (double) usage.get().erasureOverdueMillis() / MILLIS_PER_SECOND)
                .description("Time by which deleted records may have exceeded storage.erase.after")
                .register(metrics.meters());
        FunctionCounter.builder("thalweg.store.copied.bytes", usage, source ->
                        (double) source.get().copiedBytes())
                .description("Bytes of live batches that garbage collection has copied")
                .register(metrics.meters());
        FunctionCounter.builder("thalweg.store.scrubbed.bytes", usage, source ->
                        (double) source.get().scrubbedBytes())
                .description("Bytes of old batches that were read to check them for damage")
                .register(metrics.meters());
    }

    /** @param owner the caller keeps a reference to it, because a counter holds it weakly */
    public static <T> void registerDirectWrites(MetricsRegistry metrics, T owner, ToDoubleFunction<T> bytes) {
        FunctionCounter.builder("thalweg.store.direct.bytes", owner, bytes)
                .description("Bytes that were written to the journal with direct I/O")
                .register(metrics.meters());
    }
}
