package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.Tiers;
import io.thalweg.benchmark.driver.TopicSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Enables tiered storage on new brokers, and measures it. */
final class TierRun {

    private static final Duration REQUEST_DELAY = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration QUIET = Duration.ofSeconds(5);
    private static final double GIB = 1L << 30;

    private final Driver driver;
    private final Tiers tiers;
    private final Workload workload;
    private final String topic;
    private final ProcessSet processes;
    private final Faults faults;
    private final Map<Metric, Double> results = new EnumMap<>(Metric.class);

    TierRun(Driver driver, Workload workload, ProcessSet processes, Faults faults) {
        this.driver = driver;
        this.tiers = driver.tiers();
        this.workload = workload;
        this.topic = workload.topic().name();
        this.processes = processes;
        this.faults = faults;
    }

    Map<Metric, Double> run() throws InterruptedException {
        boolean transfers = workload.kind() == Workload.Kind.TIER_TRANSFER;
        try (var bucket = new DelayedBucket(
                processes.dataDirectory(1).resolveSibling("bucket"), transfers ? REQUEST_DELAY : Duration.ZERO)) {
            tiers.enable(DelayedBucket.LOCATION, bucket.endpoint());
            if (transfers) {
                compareWrites(bucket);
                release(topic);
                results.putAll(replay(bucket, topic, 0));
                long before = bucket.segmentPuts();
                TimeUnit.SECONDS.sleep(workload.span().seconds());
                results.put(Metric.IDLE_PUTS, (double) (bucket.segmentPuts() - before));
            } else {
                restart(bucket);
            }
            return results;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The tiered write lies between two untiered ones, so that a drift in speed favors neither. */
    private void compareWrites(DelayedBucket bucket) throws InterruptedException {
        warmUp(bucket);
        double untiered = writeUntiered("before");
        long putsBefore = bucket.puts();
        double tiered = write(workload);
        results.put(
                Metric.UPLOADED_SHARE,
                (double) tiers.remoteBytes(topic) / workload.records().totalBytes());
        long uploaded = awaitUploads(topic);
        results.put(Metric.PUTS_PER_GIB, (bucket.puts() - putsBefore) * GIB / uploaded);
        untiered = (untiered + writeUntiered("after")) / 2;
        results.put(Metric.RECORDS_PER_SECOND, tiered);
        results.put(Metric.SHARE_OF_UNTIERED, tiered / untiered);
    }

    /** Runs uploads and cold reads on every leader, so that neither is measured before it is JIT-compiled. */
    private void warmUp(DelayedBucket bucket) throws InterruptedException {
        String name = topic + "-warm-up";
        writeNewTopic(name, true);
        release(name);
        for (int partition = 0; partition < workload.topic().partitions(); partition++) {
            replay(bucket, name, partition);
        }
        driver.deleteTopic(name);
    }

    private double writeUntiered(String suffix) throws InterruptedException {
        String name = topic + "-" + suffix;
        double rate = writeNewTopic(name, false);
        driver.deleteTopic(name);
        return rate;
    }

    private double writeNewTopic(String name, boolean uploads) throws InterruptedException {
        TopicSpec other = workload.topic().other(name, workload.topic().partitions());
        driver.createTopic(other);
        tiers.configure(other.name(), "remote.storage.enable", Boolean.toString(uploads));
        return write(new Workload(workload.kind(), other, workload.producer(), workload.records(), workload.span()));
    }

    /** Returns the acknowledged records per second. */
    private double write(Workload records) throws InterruptedException {
        Disk.sync();
        processes.awaitIdle(QUIET);
        long begin = System.nanoTime();
        return Backlog.write(driver, records) / secondsSince(begin);
    }

    /** Returns the size of a topic in the bucket once it has stopped growing. */
    private long awaitUploads(String name) {
        long[] previous = {0};
        return Awaitility.await("the end of the uploads")
                .atMost(TIMEOUT)
                .pollInterval(QUIET)
                .until(() -> tiers.remoteBytes(name), bytes -> {
                    boolean unchanged = bytes > 0 && bytes == previous[0];
                    previous[0] = bytes;
                    return unchanged;
                });
    }

    private void release(String name) {
        tiers.configure(name, "local.retention.ms", "0");
        awaitUploads(name);
        Awaitility.await("the release of local records")
                .atMost(TIMEOUT)
                .until(() -> IntStream.range(0, workload.topic().partitions())
                        .allMatch(partition -> tiers.localStart(name, partition) > 0));
    }

    /** Reads the released records of one partition, none of which is cached. */
    private Map<Metric, Double> replay(DelayedBucket bucket, String name, int partition) {
        Map<Metric, Double> figures = new EnumMap<>(Metric.class);
        int recordBytes = workload.records().bytes();
        long written =
                workload.records().totalBytes() / recordBytes / workload.topic().partitions();
        long expected = Math.min(written, tiers.localStart(name, partition));
        try (LoadConsumer consumer = driver.consumer(name, List.of(partition))) {
            long getsBefore = bucket.gets();
            long begin = System.nanoTime();
            consumer.toBegin();
            long read = 0;
            while (read < expected) {
                read += consumer.poll(QUIET, value -> {});
                if (read > 0) {
                    figures.putIfAbsent(Metric.FIRST_COLD_RECORD, secondsSince(begin) * 1e3);
                }
                if (secondsSince(begin) > TIMEOUT.toSeconds()) {
                    throw new IllegalStateException("only " + read + " of " + expected + " records arrived");
                }
            }
            double bytes = (double) read * recordBytes;
            figures.put(Metric.REPLAY, bytes / 1e6 / secondsSince(begin));
            figures.put(Metric.GETS_PER_GIB, (bucket.gets() - getsBefore) * GIB / bytes);
            return figures;
        }
    }

    /** The topic has one replica, so the last write waits for the restarted broker. */
    private void restart(DelayedBucket bucket) {
        long before = bucket.segmentPuts();
        Backlog.write(driver, workload);
        release(topic);
        results.put(Metric.SEGMENTS, (double) (bucket.segmentPuts() - before));
        int controller = driver.controller();
        int victim = driver.leaders(topic).stream()
                .filter(leader -> leader != controller)
                .findFirst()
                .orElseThrow();
        results.put(Metric.HEAP_MEGABYTES, processes.liveHeapMegabytes(victim));
        long killed = System.nanoTime();
        faults.inject(LoadProcess.RESTART, victim);
        Backlog.write(
                driver,
                workload.withTotalBytes((long) workload.topic().partitions()
                        * workload.records().bytes()));
        results.put(Metric.RESTART, secondsSince(killed));
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
