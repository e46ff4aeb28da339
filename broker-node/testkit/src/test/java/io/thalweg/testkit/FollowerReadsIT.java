package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A consumer reads from the follower in its rack. Each of the three brokers has a rack of its own. */
@ReleaseOnly("starts three brokers and restarts one; FollowerReadsTest and RackTest cover the rules")
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FollowerReadsIT {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String FROM_FOLLOWERS = "thalweg_fetch_follower_bytes_total";
    private static final String FROM_ALL = "thalweg_fetch_bytes_total";
    private static final int KEYS = 10;

    private static ThalwegCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ThalwegCluster.builder().racks("zone-1", "zone-2", "zone-3").start();
        cluster.client()
                .admin()
                .createTopic(NewTopic.named("orders").partitions(1).replicas(3))
                .join();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void shouldReadEveryRecordOnceWhileTheFollowerIsKilledAndReturns() throws IOException {
        ClusterBroker leader = cluster.leaderOf("orders", 0);
        ClusterBroker follower = cluster.broker(leader.id() % 3 + 1);
        Ledger ledger = new Ledger();
        try (ThalwegClient client =
                        cluster.clientBuilder().rack("zone-" + follower.id()).connect();
                Producer<String, Integer> producer =
                        client.producer(Serdes.string(), Serdes.integers()).build();
                Consumer<String, Integer> consumer = consumer(client);
                KeyedLoad load = KeyedLoad.steady(producer, "orders", KEYS)) {
            load.awaitAcknowledged(100);
            readUntilItServes(follower, FROM_FOLLOWERS, ledger, consumer);
            assertOnlyTheFollowerServes(leader, follower, ledger, consumer);

            follower.kill();
            readUntilItServes(leader, FROM_ALL, ledger, consumer);

            follower.start();
            readUntilItServes(follower, FROM_FOLLOWERS, ledger, consumer);
            assertOnlyTheFollowerServes(leader, follower, ledger, consumer);

            int records = load.finish().size();
            ledger.read(consumer, records).assertExactly(KEYS, records / KEYS);
            assertThat(metric(leader, FROM_FOLLOWERS)).isZero();

            consumer.seek(ORDERS, records + 1_000);
            assertThatThrownBy(() -> consumer.poll(Duration.ofMinutes(1)))
                    .isInstanceOfSatisfying(
                            ThalwegException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.OFFSET_OUT_OF_RANGE));
        }
    }

    private static Consumer<String, Integer> consumer(ThalwegClient client) {
        Consumer<String, Integer> consumer = client.<String, Integer>consumer(Serdes.string(), Serdes.integers())
                .reset(OffsetReset.FAIL)
                .build();
        consumer.assign(List.of(ORDERS));
        consumer.seek(ORDERS, 0);
        return consumer;
    }

    private static void assertOnlyTheFollowerServes(
            ClusterBroker leader, ClusterBroker follower, Ledger ledger, Consumer<String, Integer> consumer)
            throws IOException {
        double before = metric(leader, FROM_ALL);
        for (int round = 0; round < 5; round++) {
            readUntilItServes(follower, FROM_FOLLOWERS, ledger, consumer);
        }
        assertThat(metric(leader, FROM_ALL)).isEqualTo(before);
    }

    private static void readUntilItServes(
            ClusterBroker broker, String counter, Ledger ledger, Consumer<String, Integer> consumer)
            throws IOException {
        double before = metric(broker, counter);
        await().atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .until(() -> ledger.poll(consumer) > 0 && metric(broker, counter) > before);
    }

    private static double metric(ClusterBroker broker, String name) throws IOException {
        URI metrics = URI.create("http://127.0.0.1:" + broker.httpPort() + "/metrics");
        try (InputStream body = metrics.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }
}
