package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Failure;
import io.thalweg.benchmark.load.Meter;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.load.Pacer;
import io.thalweg.benchmark.load.Payloads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads of old data. The first broker has the only replicas of a busy and two quiet topics. For one thread. */
final class HistoryRuns {
    private static final int BUSY_BYTES = 16_000;
    private static final int BUSY_PARTITIONS = 24;
    private static final int QUIET_BYTES = 200;
    private static final int BUSY_PER_QUIET = 8;
    private static final int SPARSE_PARTITIONS = 20;
    /** The first row of the sizing table: 10 MB/s. */
    private static final int BUSY_PER_SECOND = 10_000_000 / BUSY_BYTES;

    private static final int COLD_WARM_UPS = 10;
    private static final int CACHED_WARM_UPS = 200;
    private static final int COLD_READERS = 4;
    private static final int LIVE_PER_SECOND = 100;

    /** More than a try can read. The remaining data has large batches, which take much less time to write. */
    private static final long MAX_BUSY_BYTES = 2L << 30;

    private static final int NEWER_BYTES = 500_000;

    private final Topics topics;
    private final Driver driver;
    private final Driver liveDriver;
    private final Volume volume;
    private final History busy;
    private final History quiet;
    private final TopicSpec sparse;
    private final History newer;
    private final TopicSpec live;

    private record History(TopicSpec topic, int recordBytes, long records) {
        long recordsOf(List<Integer> partitions) {
            return records / topic.partitions() * partitions.size();
        }

        /** Each try reads another partition, which no cache of the broker has. */
        List<Integer> partitionOf(int attempt) {
            return List.of(attempt % topic.partitions());
        }
    }

    /** @param liveDriver a second client, so that live records share no connection with old ones */
    HistoryRuns(Topics topics, Driver liveDriver, Volume volume, long bytes) throws InterruptedException {
        this.topics = topics;
        this.driver = topics.driver();
        this.liveDriver = liveDriver;
        this.volume = volume;
        this.busy = new History(
                topics.on(1, "busy", BUSY_PARTITIONS, Map.of()),
                BUSY_BYTES,
                Math.min(bytes, MAX_BUSY_BYTES) / BUSY_BYTES);
        this.quiet =
                new History(topics.on(1, "quiet", COLD_READERS, Map.of()), QUIET_BYTES, busy.records / BUSY_PER_QUIET);
        this.sparse = topics.on(1, "sparse", SPARSE_PARTITIONS, Map.of());
        this.newer = new History(
                topics.on(1, "newer", 8, Map.of()), NEWER_BYTES, Math.max(0, bytes - MAX_BUSY_BYTES) / NEWER_BYTES);
        this.live = topics.replicated("live", Site.BROKERS);
    }

    void fill() throws InterruptedException {
        try (BatchWriter large = new BatchWriter(driver, busy.topic, BUSY_BYTES, 0, 4 * BUSY_PARTITIONS);
                BatchWriter small = new BatchWriter(driver, quiet.topic, QUIET_BYTES, 0, 4 * COLD_READERS);
                BatchWriter rare = new BatchWriter(driver, sparse, QUIET_BYTES, 0, SPARSE_PARTITIONS)) {
            Pacer pacer = new Pacer(System.nanoTime(), BUSY_PER_SECOND);
            for (long record = 0; record < busy.records; record++) {
                pacer.await(record);
                large.write();
                if (record % BUSY_PER_QUIET == 0) {
                    small.write();
                    rare.write();
                }
            }
        }
        CloudProcess.log("the busy and the quiet topics are written");
    }

    void fillWithNewerData() throws InterruptedException {
        try (BatchWriter writer = new BatchWriter(driver, newer.topic, NEWER_BYTES, 0, 64)) {
            for (long record = 0; record < newer.records; record++) {
                writer.write();
            }
        }
    }

    /** Runs the code of cold reads and live records, with a quiet partition that the first tries do not read. */
    void warmUp(int seconds) throws IOException, InterruptedException {
        for (int read = 0; read < COLD_WARM_UPS; read++) {
            quietPartition(0, 2);
        }
        List<Integer> partition = quiet.partitionOf(0);
        try (LoadConsumer consumer = driver.consumer(quiet.topic.name(), partition)) {
            for (int read = 0; read < CACHED_WARM_UPS; read++) {
                Topics.replay(consumer, quiet.recordsOf(partition), Deadline.in(2));
            }
        }
        busyTopic(2);
        exchange(10 * LIVE_PER_SECOND, seconds, () -> {});
    }

    Map<Metric, Double> quietPartition(int attempt, int seconds) throws IOException, InterruptedException {
        return read(quiet, quiet.partitionOf(attempt), seconds);
    }

    /** Returns the median time from a new consumer's seek to its first record, with an empty page cache each time. */
    Map<Metric, Double> firstRecord() throws IOException, InterruptedException {
        Meter waits = new Meter();
        for (int partition : sparse.allPartitions()) {
            try (LoadConsumer consumer = driver.consumer(sparse.name(), List.of(partition))) {
                volume.evict();
                long began = System.nanoTime();
                if (Topics.replay(consumer, 1, Deadline.in(30)) == 0) {
                    throw new IllegalStateException("a quiet partition returned no record");
                }
                waits.complete(System.nanoTime() - began);
            }
        }
        return Map.of(Metric.FIRST_COLD_RECORD, waits.millis(50));
    }

    Map<Metric, Double> busyPartition(int attempt, int seconds) throws IOException, InterruptedException {
        return read(busy, busy.partitionOf(attempt), seconds);
    }

    Map<Metric, Double> busyTopic(int seconds) throws IOException, InterruptedException {
        return read(busy, busy.topic.allPartitions(), seconds);
    }

    /** Ends with the first records after the time is up, because a large response may take seconds. */
    private Map<Metric, Double> read(History history, List<Integer> partitions, int seconds)
            throws IOException, InterruptedException {
        try (LoadConsumer consumer = driver.consumer(history.topic.name(), partitions)) {
            volume.evict();
            Volume.Counters before = volume.counters();
            long all = history.recordsOf(partitions);
            long inTime = Topics.replay(consumer, all, Deadline.in(seconds));
            long records = inTime;
            for (Deadline limit = Deadline.in(30); records == inTime && records < all && limit.isAhead(); ) {
                records += consumer.poll(Topics.POLL, value -> {});
            }
            Map<Metric, Double> figures = volume.since(before, records * history.recordBytes);
            Volume.Counters after = volume.counters();
            figures.put(Metric.RECORDS_PER_SECOND, records * 1e9 / (after.nanos() - before.nanos()));
            figures.put(Metric.DISK_READS_PER_THOUSAND_RECORDS, (after.reads() - before.reads()) * 1e3 / records);
            return figures;
        }
    }

    Map<Metric, Double> liveAlone(int seconds) throws IOException, InterruptedException {
        return live(busy, 0, seconds);
    }

    Map<Metric, Double> liveBesideQuiet(int seconds) throws IOException, InterruptedException {
        return live(quiet, COLD_READERS, seconds);
    }

    Map<Metric, Double> liveBesideBusy(int seconds) throws IOException, InterruptedException {
        return live(busy, COLD_READERS, seconds);
    }

    private Map<Metric, Double> live(History history, int readers, int seconds)
            throws IOException, InterruptedException {
        CompletableFuture<Deadline> start = new CompletableFuture<>();
        List<CompletableFuture<Long>> replays = new ArrayList<>();
        List<LoadConsumer> consumers = new ArrayList<>();
        try {
            int share = history.topic.partitions() / COLD_READERS;
            for (int reader = 0; reader < readers; reader++) {
                List<Integer> partitions = history.topic.allPartitions().subList(reader * share, (reader + 1) * share);
                LoadConsumer consumer = driver.consumer(history.topic.name(), partitions);
                consumers.add(consumer);
                replays.add(start.thenApplyAsync(
                        end -> Topics.replay(consumer, history.recordsOf(partitions), end), HistoryRuns::inThread));
            }
            volume.evict();
            Map<Metric, Double> figures =
                    exchange(LIVE_PER_SECOND, seconds, () -> start.complete(Deadline.in(seconds)));
            long records = replays.stream().mapToLong(CompletableFuture::join).sum();
            figures.put(Metric.MEGABYTES_PER_SECOND, records * history.recordBytes / 1e6 / seconds);
            return figures;
        } finally {
            consumers.forEach(LoadConsumer::close);
        }
    }

    /** Sends and receives live records. The measurement starts after half a second, when the clients are connected. */
    private Map<Metric, Double> exchange(int perSecond, int seconds, Runnable onStart) throws IOException {
        Payloads payloads = new Payloads(1_000, 0);
        Failure failure = new Failure();
        Meter acks = new Meter();
        long leadIn = perSecond / 2;
        long measured = (long) perSecond * seconds;
        try (LoadConsumer consumer = liveDriver.consumer(live.name(), live.allPartitions());
                LoadProducer producer = liveDriver.producer(new ProducerSpec(BUSY_BYTES, 0, Codec.NONE))) {
            live.allPartitions()
                    .forEach(index ->
                            producer.send(live.name(), index, null, payloads.stamped(0, System.nanoTime()), failure));
            producer.flush();
            Pacer pacer = new Pacer(System.nanoTime(), perSecond);
            long from = pacer.due(leadIn);
            CompletableFuture<Meter> deliveries = CompletableFuture.supplyAsync(
                    () -> receive(consumer, from, measured, Deadline.in(seconds + 60)), HistoryRuns::inThread);
            Volume.Counters before = volume.counters();
            for (long record = 0; record < leadIn + measured; record++) {
                if (record == leadIn) {
                    before = volume.counters();
                    onStart.run();
                }
                long due = pacer.await(record);
                producer.send(
                        live.name(), (int) (record % live.partitions()), null, payloads.stamped(record, due), error -> {
                            failure.done(error);
                            complete(acks, due, from);
                        });
            }
            Map<Metric, Double> figures = volume.since(before, 0);
            producer.flush();
            figures.put(Metric.END_TO_END_P50, deliveries.join().millis(50));
            figures.put(Metric.END_TO_END_P99, deliveries.join().millis(99));
            figures.put(Metric.ACK_P50, acks.millis(50));
            figures.put(Metric.ACK_P99, acks.millis(99));
            failure.check();
            return figures;
        }
    }

    private static Meter receive(LoadConsumer consumer, long fromNanos, long records, Deadline limit) {
        Meter meter = new Meter();
        while (meter.records() < records) {
            if (!limit.isAhead()) {
                throw new IllegalStateException("live records were not delivered");
            }
            consumer.poll(Topics.POLL, value -> complete(meter, Payloads.stamp(value), fromNanos));
        }
        return meter;
    }

    private static void complete(Meter meter, long dueNanos, long fromNanos) {
        if (dueNanos >= fromNanos) {
            meter.complete(System.nanoTime() - dueNanos);
        }
    }

    private static void inThread(Runnable task) {
        new Thread(task, "load-consumer").start();
    }

    /**
     * Copies partitions of the busy topic to the second broker for some time, and then removes the copies. With three
     * replicas on four brokers, a lost broker had two thirds of those that a source leads, and they move as one group.
     */
    Map<Metric, Double> rebuild(int seconds) throws IOException, InterruptedException {
        volume.evict();
        long idle = networkBytes();
        List<Integer> lost = busy.topic.allPartitions().stream()
                .filter(index -> index % 3 != 0)
                .toList();
        driver.reassign(busy.topic.name(), lost, List.of(1, 2));
        Deadline.require("the first copied batches", () -> networkBytes() - idle > 4_000_000);
        Volume.Counters before = volume.counters();
        long sent = networkBytes();
        Deadline.in(seconds).await(() -> networkBytes() - idle >= busy.recordsOf(lost) * BUSY_BYTES);
        Map<Metric, Double> figures = volume.since(before, networkBytes() - sent);
        driver.cancelReassignments();
        Deadline.require("the cancellation", () -> !driver.isReassigning());
        topics.move(busy.topic, 1);
        return figures;
    }

    /** The cluster has its own network namespace, and its other traffic is negligible beside a rebuild. */
    private static long networkBytes() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/net/dev"))) {
            return lines.map(line -> line.strip().split("[: ]+", -1))
                    .filter(fields -> fields[0].equals("lo"))
                    .mapToLong(fields -> Long.parseLong(fields[1]))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
