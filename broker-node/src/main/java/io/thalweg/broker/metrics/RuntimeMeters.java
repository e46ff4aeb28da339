package io.thalweg.broker.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.thalweg.broker.runtime.link.RuntimeListener;
import io.thalweg.metadata.model.PartitionId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Meters of the partition loops and the store. Thread-safe; its methods are called often and allocate nothing. */
public final class RuntimeMeters implements RuntimeListener {

    private static final Duration[] BUCKETS = {
        Duration.ofNanos(100_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(500),
        Duration.ofSeconds(2)
    };

    private final MeterRegistry registry;
    private final Counter appendedRecords;
    private final Counter appendedBytes;
    private final Counter replicatedBytes;
    private final DistributionSummary queue;
    private final Timer turns;
    private final Timer writes;
    private final Timer syncs;
    private final Counter memoryReads;
    private final Counter storeReads;
    private final Counter followerReads;
    private final Counter hotBytes;
    private final Counter bulkBytes;
    private final Counter faults;
    private final Counter quarantinedRecords;
    private final Counter quarantinedBytes;
    private final Counter reclaimed;
    private final Counter cleanerRead;
    private final Counter cleanerAppended;
    private final Counter removedRecords;
    private final Counter unreadableBatches;
    private final Counter failedCleanings;
    private final Timer cleanings;
    private final AtomicLong dirtyBytes = new AtomicLong();
    private final AtomicLong dueLogs = new AtomicLong();
    private final AtomicLong dirtyMillis = new AtomicLong();
    private final Map<PartitionId, Long> highWatermarks = new ConcurrentHashMap<>();
    private final Map<PartitionId, Long> lags = new ConcurrentHashMap<>();
    private final AtomicInteger leaders = new AtomicInteger();
    private final AtomicInteger replicas = new AtomicInteger();
    private final AtomicInteger heldBack = new AtomicInteger();
    private final AtomicInteger laggingCopies = new AtomicInteger();

    /** Registers the meters. */
    public RuntimeMeters(MetricsRegistry metrics) {
        registry = metrics.meters();
        appendedRecords = counter("thalweg.log.appended.records", "Records that this broker stored as leader");
        appendedBytes = counter("thalweg.log.appended.bytes", "Batch bytes that this broker stored as leader");
        replicatedBytes = counter("thalweg.log.replicated.bytes", "Batch bytes that this broker stored as follower");
        queue = DistributionSummary.builder("thalweg.loop.queue")
                .description("Queue length of a partition loop at the start of an iteration")
                .serviceLevelObjectives(0.5, 1, 10, 100, 1_000, 10_000)
                .register(registry);
        turns = timer("thalweg.loop.turn", "Duration of one iteration of a partition loop");
        writes = timer("thalweg.store.write", "Duration of one atomic write to the store");
        syncs = timer("thalweg.store.sync", "Duration of one fsync of the journal");
        memoryReads = reads("memory");
        storeReads = reads("store");
        followerReads =
                counter("thalweg.fetch.follower.bytes", "Bytes of batches read for consumers from follower replicas");
        hotBytes = sent("hot");
        bulkBytes = sent("bulk");
        faults = counter("thalweg.partition.faults", "Replicas that were found damaged or were stopped by an error");
        quarantinedRecords = counter(
                "thalweg.quarantine.records", "Records copied to quarantine because a recovery declared them lost");
        quarantinedBytes = counter("thalweg.quarantine.bytes", "Bytes of batches copied to quarantine");
        reclaimed = counter("thalweg.store.reclaimed.bytes", "Bytes that garbage collection has freed");
        cleanerRead = counter("thalweg.compaction.read.bytes", "Bytes of batches that the cleaner read");
        cleanerAppended =
                counter("thalweg.compaction.written.bytes", "Bytes of surviving batches that the cleaner appended");
        removedRecords = counter("thalweg.compaction.removed.records", "Records that compaction removed");
        unreadableBatches = counter(
                "thalweg.compaction.unreadable.batches",
                "Batches that the cleaner could not decode and kept unchanged, counted in each compaction");
        failedCleanings = counter("thalweg.compaction.failures", "Compactions that failed");
        cleanings = Timer.builder("thalweg.compaction.cleaning")
                .description("Duration of one compaction; the cleaner is saturated if the sum grows in real time")
                .serviceLevelObjectives(
                        Duration.ofMillis(100),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(10),
                        Duration.ofMinutes(1),
                        Duration.ofMinutes(10))
                .register(registry);
        registerGauges();
    }

    private void registerGauges() {
        Gauge.builder("thalweg.compaction.dirty.bytes", dirtyBytes, AtomicLong::get)
                .description(
                        "Bytes in partitions led by this broker that are old enough for compaction but not compacted"
                                + " yet")
                .register(registry);
        Gauge.builder("thalweg.compaction.due.partitions", dueLogs, AtomicLong::get)
                .description("Partitions that were due for compaction when the cleaner started its pass")
                .register(registry);
        Gauge.builder("thalweg.compaction.lag.seconds", dirtyMillis, millis -> millis.get() / 1e3)
                .description("Age of the oldest record that is old enough for compaction but not compacted yet")
                .register(registry);
        Gauge.builder("thalweg.partition.leaders", leaders, AtomicInteger::get)
                .description("Partitions that this broker leads")
                .register(registry);
        Gauge.builder("thalweg.partition.replicas", replicas, AtomicInteger::get)
                .description("Replicas that this broker has")
                .register(registry);
        Gauge.builder("thalweg.replication.lagging.copies", laggingCopies, AtomicInteger::get)
                .description("New replicas of reassignments that are not catching up with this broker")
                .register(registry);
        Gauge.builder("thalweg.retention.held.back", heldBack, AtomicInteger::get)
                .description("1 while time-based retention is suspended because the broker does not trust its clock")
                .register(registry);
        Gauge.builder("thalweg.log.high.watermark.sum", () -> sum(highWatermarks))
                .description("Sum of the high watermarks of the partitions that this broker leads")
                .register(registry);
        Gauge.builder("thalweg.log.uncommitted.records", () -> sum(lags))
                .description("Records above the high watermark in the partitions that this broker leads")
                .register(registry);
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    private Counter reads(String from) {
        return Counter.builder("thalweg.log.read.bytes")
                .description("Bytes read for consumers and followers, from memory or store")
                .tag("from", from)
                .register(registry);
    }

    private Counter sent(String lane) {
        return Counter.builder("thalweg.replication.sent.bytes")
                .description("Bytes of batches sent to followers; the bulk lane serves replicas that are catching up")
                .tag("lane", lane)
                .register(registry);
    }

    private static long sum(Map<PartitionId, Long> values) {
        return values.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override
    public void appended(int loop, int batches, long records, long bytes) {
        appendedRecords.increment((double) records);
        appendedBytes.increment((double) bytes);
    }

    @Override
    public void replicated(int loop, int batches, long bytes) {
        replicatedBytes.increment((double) bytes);
    }

    @Override
    public void turned(int loop, int taken, int waiting, long nanos) {
        turns.record(nanos, TimeUnit.NANOSECONDS);
        queue.record(taken + (double) waiting);
    }

    @Override
    public void wrote(int loop, long bytes, long nanos) {
        writes.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void synced(long nanos) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void highWatermark(PartitionId partition, long highWatermark, long lag) {
        highWatermarks.put(partition, highWatermark);
        lags.put(partition, lag);
    }

    @Override
    public void notLeading(PartitionId partition) {
        highWatermarks.remove(partition);
        lags.remove(partition);
    }

    @Override
    public void read(boolean fromMemory, long bytes) {
        (fromMemory ? memoryReads : storeReads).increment((double) bytes);
    }

    @Override
    public void servedAsFollower(long bytes) {
        followerReads.increment((double) bytes);
    }

    @Override
    public void sentToFollower(boolean bulk, long bytes) {
        (bulk ? bulkBytes : hotBytes).increment((double) bytes);
    }

    @Override
    public void laggingCopies(int count) {
        laggingCopies.set(count);
    }

    @Override
    public void faulted(PartitionId partition, String cause) {
        faults.increment();
    }

    @Override
    public void quarantined(PartitionId partition, long records, long bytes) {
        quarantinedRecords.increment((double) records);
        quarantinedBytes.increment((double) bytes);
    }

    @Override
    public void hosted(int ledHere, int hostedHere) {
        leaders.set(ledHere);
        replicas.set(hostedHere);
    }

    @Override
    public void deletionByAge(boolean isHeldBack) {
        heldBack.set(isHeldBack ? 1 : 0);
    }

    @Override
    public void reclaimed(long bytes) {
        reclaimed.increment((double) bytes);
    }

    @Override
    public void cleanerRead(long bytes) {
        cleanerRead.increment((double) bytes);
    }

    @Override
    public void cleanerAppended(long bytes) {
        cleanerAppended.increment((double) bytes);
    }

    @Override
    public void cleaned(long removed, int unreadable, long nanos) {
        removedRecords.increment((double) removed);
        unreadableBatches.increment(unreadable);
        cleanings.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void cleaningFailed() {
        failedCleanings.increment();
    }

    @Override
    public void cleanerBacklog(long bytes, long logs, long oldestMillis) {
        dirtyBytes.set(bytes);
        dueLogs.set(logs);
        dirtyMillis.set(oldestMillis);
    }
}
