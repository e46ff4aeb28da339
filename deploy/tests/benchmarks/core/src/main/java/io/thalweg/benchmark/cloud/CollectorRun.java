package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Pacer;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * Writes a short-lived and a long-lived topic to the first broker, at a fixed rate. The collector adapts to the free
 * space, so a ballast file leaves exactly the space that the manual recommends.
 *
 * @param expiringBytes the size of a short-lived batch
 * @param keys of the long-lived topic, which is compacted unless this is 0
 * @param bytesPerSecond half the bandwidth of the volume, unless that would saturate two CPUs
 */
record CollectorRun(int expiringBytes, int keys, int bytesPerSecond) {
    static final CollectorRun MIXED = new CollectorRun(16_000, 0, 62_500_000);
    static final CollectorRun SMALL = new CollectorRun(2_000, 0, 10_000_000);
    static final CollectorRun COMPACTED = new CollectorRun(16_000, 48_000, 62_500_000);

    /** A round is one long-lived batch, and short-lived batches of {@link #EXPIRING_BYTES_PER_ROUND}. */
    private static final int KEPT_BYTES = 2_000;

    private static final int EXPIRING_BYTES_PER_ROUND = 16_000;
    private static final int RETENTION_SECONDS = 10;
    private static final int PARTITIONS = 24;
    private static final int ROUNDS_IN_FLIGHT = 1_000;

    /** The formula of {@code docs/operations/install.md}, without its allowance for the writes during a compaction. */
    long formulaBytes(int seconds) {
        long expiringPerSecond = (long) roundsPerSecond() * expiringPerRound();
        long kept = keys > 0 ? 3L * keys : (long) roundsPerSecond() * seconds;
        long retained =
                expiringPerSecond * RETENTION_SECONDS * stored(expiringBytes, 80) + kept * stored(KEPT_BYTES, 80);
        long perSecond = expiringPerSecond * stored(expiringBytes, 512) + roundsPerSecond() * stored(KEPT_BYTES, 512);
        return Math.round(retained / 0.85) + 30 * perSecond + (1L << 30);
    }

    private static long stored(int valueBytes, int extraIfSmall) {
        return valueBytes + 100L + (valueBytes < 4_096 ? extraIfSmall : 0);
    }

    private int expiringPerRound() {
        return EXPIRING_BYTES_PER_ROUND / expiringBytes;
    }

    private int roundsPerSecond() {
        return bytesPerSecond / (KEPT_BYTES + EXPIRING_BYTES_PER_ROUND);
    }

    /** Writes only short-lived batches, which the formula already counts. */
    private void warmUp(Driver driver, TopicSpec expiring, int seconds) throws InterruptedException {
        try (BatchWriter writer =
                new BatchWriter(driver, expiring, expiringBytes, 0, ROUNDS_IN_FLIGHT * expiringPerRound())) {
            Deadline end = Deadline.in(seconds);
            Pacer pacer = new Pacer(System.nanoTime(), roundsPerSecond() * expiringPerRound());
            for (long batch = 0; end.isAhead(); batch++) {
                pacer.await(batch);
                writer.write(end);
            }
        }
    }

    Map<Metric, Double> run(Topics topics, Volume volume, int seconds) throws IOException, InterruptedException {
        TopicSpec expiring = topics.on(1, "expiring", PARTITIONS, Map.of("retention.ms", RETENTION_SECONDS + "000"));
        TopicSpec kept = topics.on(1, "kept", PARTITIONS, Map.of("cleanup.policy", keys > 0 ? "compact" : "delete"));
        FileStore disk = Files.getFileStore(volume.disk());
        long size = formulaBytes(seconds);
        long used = disk.getTotalSpace() - disk.getUnallocatedSpace();
        volume.shell("fallocate -l " + (disk.getUsableSpace() + used - size) + " ballast");
        warmUp(topics.driver(), expiring, seconds / 3);
        BatchWriter first =
                new BatchWriter(topics.driver(), expiring, expiringBytes, 0, ROUNDS_IN_FLIGHT * expiringPerRound());
        BatchWriter second = new BatchWriter(topics.driver(), kept, KEPT_BYTES, keys, ROUNDS_IN_FLIGHT);
        Map<Metric, Double> figures;
        try (first;
                second) {
            Volume.Counters before = volume.counters();
            Deadline end = Deadline.in(seconds);
            FutureTask<Map<Metric, Double>> watch = new FutureTask<>(() -> watch(topics.driver(), disk, size, end));
            new Thread(watch, "disk-use").start();
            Pacer pacer = new Pacer(System.nanoTime(), roundsPerSecond());
            for (long round = 0; end.isAhead(); round++) {
                pacer.await(round);
                for (int batch = 0; batch < expiringPerRound(); batch++) {
                    first.write(end);
                }
                second.write(end);
            }
            figures = volume.since(
                    before,
                    first.acks().records() * expiringBytes + second.acks().records() * KEPT_BYTES);
            figures.putAll(watch.get());
            // Lets the last records through if the disk is full.
            Files.delete(volume.disk().resolve("ballast"));
        } catch (ExecutionException e) {
            throw new IOException("the disk use is unknown", e);
        }
        figures.put(Metric.ACK_P99, first.acks().millis(99));
        figures.put(Metric.ACK_MAX, first.acks().millis(100));
        return figures;
    }

    private static Map<Metric, Double> watch(Driver driver, FileStore disk, long size, Deadline end)
            throws IOException, InterruptedException {
        double peak = 0;
        double demoted = 0;
        for (int sample = 1; end.isAhead(); sample++) {
            TimeUnit.MILLISECONDS.sleep(100);
            long used = size - disk.getUsableSpace();
            peak = Math.max(peak, (double) used);
            if (sample % 100 == 0) {
                demoted = Math.max(demoted, driver.demotedBrokers());
                CloudProcess.log("disk use " + used / 1_000_000 + " of " + size / 1_000_000 + " MB");
            }
        }
        return Map.of(
                Metric.PEAK_DISK_MEGABYTES,
                peak / 1e6,
                Metric.SHARE_OF_FORMULA,
                peak / size,
                Metric.DEMOTED_BROKERS,
                demoted);
    }
}
