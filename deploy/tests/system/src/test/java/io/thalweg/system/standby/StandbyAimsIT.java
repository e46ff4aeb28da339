package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.cloud.DelayedLink;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures a standby, and prints the results. {@code -Dstandby.seconds} sets the duration of each load, and
 * {@code -Dstandby.megabytes} the rate per second.
 */
@ReleaseOnly("measures times, so it needs an idle machine")
final class StandbyAimsIT {
    private static final int SECONDS = Integer.getInteger("standby.seconds", 30);
    private static final int MEGABYTES = Integer.getInteger("standby.megabytes", 20);
    private static final int WARM_UP_SECONDS = 30;
    private static final int TICKS_PER_SECOND = 10;
    private static final int RECORD_BYTES = 10_000;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** All records are incompressible and transactional, so the standby stages every byte. */
    @Test
    void shouldMirrorOverASlowLinkAndPromote() throws IOException {
        try (var sites = new Sites(directory, 1);
                var link = new DelayedLink()) {
            link.roundTrip(Duration.ofMillis(50));
            int port = FreePorts.find(1).get(0);
            String distant = "127.0.0.1:" + link.forward(port);
            sites.source.broker(1).setVariable("THALWEG_LISTENER_EXTERNAL_BIND", "127.0.0.1:" + port);
            sites.source.broker(1).setVariable("THALWEG_LISTENER_EXTERNAL_ADVERTISED", distant);
            sites.start();

            try (ThalwegClient client = Sites.connect(sites.source.bootstrap())) {
                var producer = producer(client);
                URI metrics = sites.mirror(distant);
                load(producer, metrics, WARM_UP_SECONDS);
                long startNanos = System.nanoTime();
                List<Double> ages = load(producer, metrics, SECONDS);
                double rate = MEGABYTES * SECONDS / secondsSince(startNanos);
                System.out.printf("standby: %.1f MB/s, age of the cut in s: %s%n", rate, summary(ages));
            }
            sites.source.broker(1).kill();
            long startNanos = System.nanoTime();
            String output = sites.promote();
            double promotion = secondsSince(startNanos);
            System.out.printf("standby: promotion in %.1f s%n%s", promotion, output);

            assertThat(output).contains("WHOLE TRANSACTIONS", "yes");
        }
    }

    /** Alternates between no cuts and as many as the brokers allow, which is four times what a mirror takes. */
    @Test
    void shouldCommitWithAndWithoutCuts() {
        try (var sites = new Sites(directory, 3)) {
            sites.source.heal();
            sites.await("the start of the brokers", sites.source::areReady);
            try (ThalwegClient client = Sites.connect(sites.source.bootstrap())) {
                var producer = producer(client);
                commitWithCuts(client, producer, WARM_UP_SECONDS);
                List<Double> without = new ArrayList<>();
                List<Double> with = new ArrayList<>();
                for (int round = 0; round < 3; round++) {
                    without.addAll(commit(producer, SECONDS / 6.0));
                    with.addAll(commitWithCuts(client, producer, SECONDS / 6.0));
                }
                System.out.println("standby: ms per transaction without cuts: " + summary(without));
                System.out.println("standby: ms per transaction with cuts: " + summary(with));

                assertThat(sites.source.alarms()).isEmpty();
            }
        }
    }

    private static TransactionalProducer<String, byte[]> producer(ThalwegClient client) {
        client.admin().createTopic(NewTopic.named("load").partitions(6)).join();
        return client.producer(Serdes.string(), Serdes.bytes()).transactional("load");
    }

    /** Returns the age of the last complete cut after each transaction. */
    private static List<Double> load(TransactionalProducer<String, byte[]> producer, URI metrics, int seconds)
            throws IOException {
        byte[][] values = new byte[MEGABYTES * 1_000_000 / TICKS_PER_SECOND / RECORD_BYTES][RECORD_BYTES];
        Arrays.stream(values).forEach(new Random(1)::nextBytes);
        List<Double> ages = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (int tick = 1; tick <= seconds * TICKS_PER_SECOND; tick++) {
            producer.inTransaction(
                    tx -> IntStream.range(0, values.length).forEach(key -> tx.send("load", "k" + key, values[key])));
            try (InputStream page = metrics.toURL().openStream()) {
                String line = new String(page.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(each -> each.startsWith("thalweg_mirror_cut_age_seconds"))
                        .findFirst()
                        .orElseThrow();
                ages.add(Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)));
            }
            LockSupport.parkNanos(startNanos + TimeUnit.SECONDS.toNanos(tick) / TICKS_PER_SECOND - System.nanoTime());
        }
        return ages;
    }

    private static List<Double> commitWithCuts(
            ThalwegClient client, TransactionalProducer<String, byte[]> producer, double seconds) {
        Map<String, UUID> topics = client.copying().cut(Map.of()).orElseThrow().topics();
        var commits = CompletableFuture.supplyAsync(() -> commit(producer, seconds));
        while (!commits.isDone()) {
            assertThat(client.copying().cut(topics)).isPresent();
        }
        return commits.join();
    }

    /** Returns the duration of each transaction in milliseconds. */
    private static List<Double> commit(TransactionalProducer<String, byte[]> producer, double seconds) {
        List<Double> durations = new ArrayList<>();
        long startNanos = System.nanoTime();
        while (secondsSince(startNanos) < seconds) {
            long beginNanos = System.nanoTime();
            producer.inTransaction(tx -> tx.send("load", "k" + durations.size(), new byte[100]));
            durations.add(1_000 * secondsSince(beginNanos));
        }
        return durations;
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static String summary(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int count = sorted.size();
        return String.format(
                "p50 %.1f, p99 %.1f, max %.1f (%d samples)",
                sorted.get(count / 2), sorted.get(count * 99 / 100), sorted.get(count - 1), count);
    }
}
