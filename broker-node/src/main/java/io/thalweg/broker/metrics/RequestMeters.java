package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Meters of the client port. Thread-safe; no call allocates once its meter exists. */
public final class RequestMeters {

    private static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(25),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(250),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(5)
    };

    private final MeterRegistry registry;
    private final Map<String, Timer> calls = new ConcurrentHashMap<>();
    private final Map<String, Counter> errors = new ConcurrentHashMap<>();
    private final Timer appends;
    private final Counter appendedRecords;
    private final DistributionSummary appendedBatches;
    private final Counter fetchedBytes;
    private final Counter fetchedRecords;
    private final Counter convertedForKafka;
    private final Counter convertedForNative;

    /**
     * What clients wrote and read since the start.
     *
     * @param batchesWithinMicros for each bound, the batches that were acknowledged in no more time
     */
    public record Totals(
            long recordsIn,
            long bytesIn,
            long recordsOut,
            long bytesOut,
            long batches,
            SortedMap<Long, Long> batchesWithinMicros) {}

    /** Registers the meters. */
    public RequestMeters(MetricsRegistry metrics) {
        this.registry = metrics.meters();
        this.appends = Timer.builder("thalweg.produce.latency")
                .description("Time from the arrival of a batch to its response")
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
        this.appendedRecords = Counter.builder("thalweg.produce.records")
                .description("Records acknowledged to producers")
                .register(registry);
        this.appendedBatches = DistributionSummary.builder("thalweg.produce.batch")
                .baseUnit("bytes")
                .description("Sizes of acknowledged batches")
                .register(registry);
        this.fetchedRecords = Counter.builder("thalweg.fetch.records")
                .description("Records sent to consumers")
                .register(registry);
        this.fetchedBytes = Counter.builder("thalweg.fetch")
                .baseUnit("bytes")
                .description("Bytes of batches sent to consumers")
                .register(registry);
        this.convertedForKafka = converted(registry, "kafka");
        this.convertedForNative = converted(registry, "native");
    }

    private static Counter converted(MeterRegistry registry, String reader) {
        return Counter.builder("thalweg.fetch.converted.records")
                .description("Records re-encoded for a reader that uses the other protocol: kafka or native")
                .tag("reader", reader)
                .register(registry);
    }

    /** Counts a finished unary call. */
    public void onCall(String method, long nanos) {
        calls.computeIfAbsent(
                        method,
                        name -> Timer.builder("thalweg.requests")
                                .description("Latency of client requests, from arrival to response")
                                .tag("method", name)
                                .serviceLevelObjectives(BUCKETS)
                                .register(registry))
                .record(nanos, TimeUnit.NANOSECONDS);
    }

    /** Counts an error by its documented reason. */
    public void onError(String reason) {
        errors.computeIfAbsent(
                        reason,
                        name -> Counter.builder("thalweg.request.errors")
                                .description("Requests and batches that failed, by reason")
                                .tag("reason", name)
                                .register(registry))
                .increment();
    }

    /** Counts a batch that was appended and answered. */
    public void onAppended(int records, int bytes, long nanos) {
        appends.record(nanos, TimeUnit.NANOSECONDS);
        appendedRecords.increment(records);
        appendedBatches.record(bytes);
    }

    /** Counts batches sent to clients. */
    public void onFetched(int records, int bytes) {
        fetchedRecords.increment(records);
        fetchedBytes.increment(bytes);
    }

    /** Counts records that a reader could not get as they are stored. */
    public void onConverted(int records, boolean forKafka) {
        (forKafka ? convertedForKafka : convertedForNative).increment(records);
    }

    public Totals totals() {
        SortedMap<Long, Long> buckets = new TreeMap<>();
        long batches = appends.count();
        for (var bucket : appends.takeSnapshot().histogramCounts()) {
            // The count is read first and caps the buckets: a batch in between must not look slower than all bounds.
            buckets.put(Math.round(bucket.bucket(TimeUnit.MICROSECONDS)), Math.min(batches, (long) bucket.count()));
        }
        return new Totals(
                (long) appendedRecords.count(),
                (long) appendedBatches.totalAmount(),
                (long) fetchedRecords.count(),
                (long) fetchedBytes.count(),
                batches,
                buckets);
    }
}
