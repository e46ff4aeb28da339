package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Clients race to increment counters while the topic grows and leaders are killed. The only failure that they may see
 * is a conflict, so a retry that conflicts with its own first attempt leaves a total above the successes.
 */
final class KeyCountersIT {
    private static final String TOPIC = "counters";
    private static final int CLIENTS = 16;
    private static final int COUNTERS = 100;
    private static final int WATCHES = 12;
    private static final int KILLS = 2;

    private final AtomicIntegerArray successes = new AtomicIntegerArray(COUNTERS);
    private final AtomicInteger total = new AtomicInteger();
    private final AtomicInteger conflicts = new AtomicInteger();
    private final List<Future<?>> clients = new ArrayList<>();
    private volatile boolean stopped;

    @Test
    @Timeout(240)
    void shouldCountEachIncrementOnceWhileBrokersAreKilled() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ThalwegCluster cluster = ThalwegCluster.start(3)) {
            cluster.client()
                    .admin()
                    .createTopic(NewTopic.named(TOPIC).partitions(3).replicas(3).config("key.index", "true"))
                    .join();
            for (int seed = 0; seed < CLIENTS; seed++) {
                Random random = new Random(seed);
                clients.add(threads.submit(() -> incrementUntilStopped(cluster, random)));
            }
            var watches = IntStream.range(0, WATCHES)
                    .mapToObj(counter -> threads.submit(() -> watchUntilClosed(cluster.client(), counter)))
                    .toList();
            for (int kill = 0; kill < KILLS; kill++) {
                awaitProgress();
                if (kill == 0) {
                    // The leader dies while it hands half of its keys to a new partition.
                    cluster.client()
                            .admin()
                            .alterTopic(TopicAlteration.of(TOPIC).partitions(6))
                            .join();
                }
                ClusterBroker leader = cluster.leaderOf(TOPIC, kill);
                leader.kill();
                if (kill == 0) {
                    awaitProgress(); // The others take over. After later kills, the restart races with the failover.
                }
                leader.start();
            }
            awaitProgress();
            stopped = true;
            for (Future<?> client : clients) {
                client.get();
            }

            assertHistories(cluster.client().keys(TOPIC, Serdes.string(), Serdes.string()));
            assertThat(conflicts).hasPositiveValue();
            try (var closer =
                    cluster.client().producer(Serdes.string(), Serdes.string()).build()) {
                for (int counter = 0; counter < WATCHES; counter++) {
                    closer.sendAndWait(ProducerRecord.of(TOPIC, "c-" + counter, "0"));
                    assertThat(watches.get(counter).get()).isEqualTo(successes.get(counter));
                }
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns the last value before a 0. It must see each value once and in order. */
    private static int watchUntilClosed(ThalwegClient client, int counter) {
        var watch = client.keys(TOPIC, Serdes.string(), Serdes.string()).watch("c-" + counter, Expected.absent());
        for (int seen = 0; ; ) {
            for (var record : watch.poll(Duration.ofMinutes(1))) {
                if (numberOf(record) == 0) {
                    return seen;
                }
                assertThat(numberOf(record)).isEqualTo(++seen);
            }
        }
    }

    private void awaitProgress() {
        int goal = total.get() + 300;
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .until(() -> total.get() >= goal || clients.stream().anyMatch(Future::isDone));
    }

    private void incrementUntilStopped(ThalwegCluster cluster, Random random) {
        try (ThalwegClient client =
                cluster.clientBuilder().requestTimeout(Duration.ofSeconds(90)).connect()) {
            Keys<String, String> counters = client.keys(TOPIC, Serdes.string(), Serdes.string());
            while (!stopped) {
                increment(counters, random.nextInt(COUNTERS));
            }
        }
    }

    private void increment(Keys<String, String> counters, int counter) {
        int acknowledged = successes.get(counter);
        var last = counters.latest("c-" + counter);
        int value = last.map(KeyCountersIT::numberOf).orElse(0);
        assertThat(value).as("a read of counter %d", counter).isGreaterThanOrEqualTo(acknowledged);
        Expected expected = last.map(record -> Expected.last(record.offset())).orElse(Expected.absent());
        try {
            counters.append("c-" + counter, expected, Integer.toString(value + 1));
            successes.incrementAndGet(counter);
            total.incrementAndGet();
        } catch (KeyConflictException e) {
            conflicts.incrementAndGet();
        }
    }

    private void assertHistories(Keys<String, String> counters) {
        for (int counter = 0; counter < COUNTERS; counter++) {
            assertThat(counters.history("c-" + counter))
                    .as("counter %d", counter)
                    .map(KeyCountersIT::numberOf)
                    .containsExactlyElementsOf(IntStream.rangeClosed(1, successes.get(counter))
                            .boxed()
                            .toList());
        }
    }

    private static int numberOf(ConsumerRecord<String, String> record) {
        return Integer.parseInt(Objects.requireNonNull(record.value()));
    }
}
