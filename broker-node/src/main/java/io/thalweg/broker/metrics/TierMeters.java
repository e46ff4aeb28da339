package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.thalweg.broker.runtime.remote.RemoteReads;
import io.thalweg.broker.runtime.tier.BackupHealth;
import io.thalweg.broker.runtime.tier.TierHealth;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Meters of tiered storage. They are 0 while tiering is off. */
public final class TierMeters {

    private static final double MILLIS_PER_SECOND = 1_000;

    private final MetricsRegistry metrics;

    public TierMeters(MetricsRegistry metrics) {
        this.metrics = metrics;
    }

    public void state(BooleanSupplier enabled, LongSupplier remoteBytes, Supplier<TierHealth> health) {
        gauge("thalweg.tier.enabled", "1 if the cluster has tiered storage", () -> enabled.getAsBoolean() ? 1 : 0);
        gauge(
                "thalweg.tier.remote.bytes",
                "Bytes in the bucket of the partitions that this broker leads",
                remoteBytes::getAsLong);
        gauge(
                "thalweg.tier.backlog.bytes",
                "Bytes of led partitions that are not uploaded yet; up to 64 MiB per partition is normal",
                () -> health.get().uploads().backlogBytes());
        gauge(
                "thalweg.tier.upload.failing.seconds",
                "Longest time for which the uploads of a partition have failed",
                () -> (double) health.get().uploads().failingMillis() / MILLIS_PER_SECOND);
        gauge(
                "thalweg.tier.catalog.overdue.seconds",
                "Time for which a due catalog has not been written",
                () -> (double) health.get().catalogOverdueMillis() / MILLIS_PER_SECOND);
    }

    public void backup(Supplier<BackupHealth> health) {
        gauge(
                "thalweg.backup.enabled",
                "1 if the continuous backup is on",
                () -> health.get().enabled() ? 1 : 0);
        gauge(
                "thalweg.backup.age.seconds",
                "Age of the partition that is furthest behind in the backup: the most that a disaster would lose",
                () -> (double) health.get().ageMillis() / MILLIS_PER_SECOND);
        gauge(
                "thalweg.backup.cut.age.seconds",
                "Age of the newest cut, even if some partitions are further behind",
                () -> (double) health.get().cutAgeMillis() / MILLIS_PER_SECOND);
        gauge(
                "thalweg.backup.damaged",
                "1 if the bucket lacks an object of the newest cut",
                () -> health.get().damaged() ? 1 : 0);
    }

    public void reads(RemoteReads reads) {
        gauge("thalweg.tier.cache.bytes", "Heap of the cache for reads from the bucket", reads::cachedBytes);
        counter("thalweg.tier.damaged.reads", "Reads that found a missing or corrupt object", reads::damagedReads);
    }

    public void diskCache(LongSupplier bytes) {
        gauge("thalweg.tier.disk.cache.bytes", "Disk space of the cache for reads from the bucket", bytes::getAsLong);
    }

    public void sweeps(LongSupplier failures, LongSupplier damagedPartitions) {
        gauge(
                "thalweg.tier.damaged.partitions",
                "Led partitions in which the scan has found a missing object",
                damagedPartitions::getAsLong);
        counter(
                "thalweg.tier.sweep.failures",
                "Failed attempts to delete unreferenced objects, and minutes in which another cluster delays that",
                failures);
    }

    public void requests(String operation, LongSupplier count, LongSupplier failures, LongSupplier bytes) {
        counter(
                "thalweg.tier.requests",
                "Requests to the bucket (put, get, list or delete), without immediate retries",
                count,
                "operation",
                operation);
        counter("thalweg.tier.request.failures", "Failed requests to the bucket", failures, "operation", operation);
        counter(
                "thalweg.tier.transferred.bytes",
                "Object bytes of successful requests to the bucket",
                bytes,
                "operation",
                operation);
    }

    private void gauge(String name, String description, Supplier<Number> value) {
        Gauge.builder(name, value).description(description).register(metrics.meters());
    }

    /** A counter holds its object weakly, so the object is the registry, and the function holds the source. */
    private void counter(String name, String description, LongSupplier value, String... tags) {
        FunctionCounter.builder(name, metrics, unused -> (double) value.getAsLong())
                .description(description)
                .tags(tags)
                .register(metrics.meters());
    }
}
