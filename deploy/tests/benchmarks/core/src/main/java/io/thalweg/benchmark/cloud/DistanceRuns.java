package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.Cluster;
import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Transfers of eight partitions over a delayed link. Used by one thread. */
final class DistanceRuns implements AutoCloseable {
    private static final int PARTITIONS = 8;
    private static final int BATCH_BYTES = 250_000;
    private static final int WINDOW = (int) (ProducerSpec.BUFFER_BYTES / BATCH_BYTES);
    private static final long BACKLOG_RECORDS = 2_000;

    /** A transfer counts from here, so that connecting is not a part of it. */
    private static final long LEAD_IN_BYTES = 1_000_000;

    private final Site site;
    private final Topics topics;
    private final DelayedLink link;
    private final String bootstrap;
    private final Function<String, Driver> connect;
    private @Nullable TopicSpec backlog;
    private @Nullable Cluster source;
    private int created;

    /** @param bootstrap the addresses behind the link */
    DistanceRuns(Site site, Topics topics, DelayedLink link, String bootstrap, Function<String, Driver> connect) {
        this.site = site;
        this.topics = topics;
        this.link = link;
        this.bootstrap = bootstrap;
        this.connect = connect;
    }

    Map<Metric, Double> produce(int millis, int seconds) throws InterruptedException {
        TopicSpec topic = create(topics);
        link.roundTrip(Duration.ofMillis(millis));
        Map<Metric, Double> figures;
        try (Driver distant = connect.apply(bootstrap);
                BatchWriter writer = new BatchWriter(distant, topic, BATCH_BYTES, 0, WINDOW)) {
            for (Deadline leadIn = Deadline.in(1);
                    leadIn.isAhead() || writer.acks().records() == 0; ) {
                writer.write();
            }
            long began = System.nanoTime();
            long before = writer.acks().records();
            for (Deadline end = Deadline.in(seconds); end.isAhead(); ) {
                writer.write(end);
            }
            figures = rate((writer.acks().records() - before) * BATCH_BYTES, began, millis);
        }
        topics.driver().deleteTopic(topic.name());
        return figures;
    }

    Map<Metric, Double> consume(int millis, int seconds) throws InterruptedException {
        if (backlog == null) {
            backlog = fill(topics);
            // A warm-up.
            consume(0, seconds);
        }
        link.roundTrip(Duration.ofMillis(millis));
        try (Driver distant = connect.apply(bootstrap);
                LoadConsumer consumer = distant.consumer(backlog.name(), backlog.allPartitions())) {
            long began = System.nanoTime();
            return rate(Topics.replay(consumer, BACKLOG_RECORDS, Deadline.in(seconds)) * BATCH_BYTES, began, millis);
        }
    }

    /** Runs {@code thalweg mirror} beside a second cluster, which is its source. */
    Map<Metric, Double> mirror(int millis, int seconds) throws IOException, InterruptedException {
        if (source == null) {
            source = Cluster.start(new ThalwegSystem(), site);
        }
        String name;
        try (Driver near = connect.apply(source.bootstrap(0))) {
            near.awaitBrokers(Site.BROKERS);
            name = fill(new Topics(near, topics.durability())).name();
        }
        link.roundTrip(Duration.ofMillis(millis));
        long idle = link.deliveredBytes();
        Path log = site.folder().resolve("mirror.log");
        Process mirror = new ProcessBuilder(
                        "env",
                        "THALWEG_JAVA_HOME=" + site.javaHome(),
                        site.home().resolve("deploy/bin/thalweg").toString(),
                        "mirror",
                        "--from=" + source.bootstrap(0),
                        "--to=" + bootstrap,
                        "--topic=" + name)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            Deadline.require("the mirror", () -> link.deliveredBytes() - idle > LEAD_IN_BYTES || !mirror.isAlive());
            long began = System.nanoTime();
            long before = link.deliveredBytes();
            Deadline.in(seconds).await(() -> link.deliveredBytes() - idle >= BACKLOG_RECORDS * BATCH_BYTES);
            if (!mirror.isAlive()) {
                throw new IOException("the mirror has ended: " + Files.readString(log));
            }
            return rate(link.deliveredBytes() - before, began, millis);
        } finally {
            mirror.destroyForcibly().waitFor();
        }
    }

    private TopicSpec create(Topics cluster) throws InterruptedException {
        return cluster.on(Site.BROKERS, "distant-" + ++created, PARTITIONS, Map.of());
    }

    private TopicSpec fill(Topics cluster) throws InterruptedException {
        TopicSpec topic = create(cluster);
        try (BatchWriter writer = new BatchWriter(cluster.driver(), topic, BATCH_BYTES, 0, WINDOW)) {
            for (long record = 0; record < BACKLOG_RECORDS; record++) {
                writer.write();
            }
        }
        return topic;
    }

    private static Map<Metric, Double> rate(long bytes, long beganNanos, int millis) {
        double perSecond = bytes * 1e9 / (System.nanoTime() - beganNanos);
        return Map.of(
                Metric.MEGABYTES_PER_SECOND,
                perSecond / 1e6,
                Metric.KIB_PER_ROUND_TRIP,
                perSecond * millis / 1e3 / 1024);
    }

    @Override
    public void close() {
        if (source != null) {
            source.close();
        }
    }
}
