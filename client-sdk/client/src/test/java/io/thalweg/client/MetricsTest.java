package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.observe.Metric;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.metrics.ThalwegMetrics;
import io.thalweg.proto.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class MetricsTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private FakeCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private ThalwegClientBuilder builder() {
        return cluster.client();
    }

    private double value(String name, String... tags) {
        return registry.find("thalweg." + name).tags(tags).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .findAny()
                .orElse(Double.NaN);
    }

    @Test
    void shouldCountFromTheStartButTimeOnlyWhileObserved() {
        try (var client = builder().clientId("shop").connect()) {
            var producer = client.producer(Serdes.string(), Serdes.string())
                    .batchSize(1_000)
                    .build();
            producer.send("orders", "k", "unobserved").join();
            new ThalwegMetrics(client.metrics()).bindTo(registry);
            cluster.broker(1).refuseNext(2, ErrorReason.ERROR_REASON_OVERLOADED);

            producer.send("orders", "k", "x".repeat(500)).join();
            assertThatThrownBy(
                            producer.send(ProducerRecord.of("orders", "k", "v").toPartition(9))::join)
                    .hasCauseInstanceOf(RejectedException.class);

            assertThat(value("producer.records", "client", "shop", "topic", "orders"))
                    .isEqualTo(2);
            assertThat(value("producer.retries")).isEqualTo(2);
            assertThat(value("producer.errors", "reason", "PARTITION_OUT_OF_RANGE"))
                    .isEqualTo(1);
            assertThat(registry.get("thalweg.producer.batch.fill").summary().mean())
                    .isBetween(0.5, 0.7);
            assertThat(registry.get("thalweg.producer.send.latency").timer().mean(TimeUnit.SECONDS))
                    .isBetween(0.001, 60.0);
            assertThat(client.metrics().all())
                    .filteredOn(metric -> metric.kind() == Metric.Kind.TIMER)
                    .extracting(Metric::count)
                    .containsExactly(1L);
        }
        Awaitility.await().forever().until(() -> registry.getMeters().isEmpty());
    }

    @Test
    void shouldAddUpTheBuffersOfOpenProducers() {
        try (var client = builder().connect()) {
            new ThalwegMetrics(client.metrics()).bindTo(registry);
            var lingering = client.producer(Serdes.string(), Serdes.string())
                    .linger(LONG)
                    .build();
            client.producer(Serdes.string(), Serdes.string())
                    .bufferMemory(1 << 20)
                    .build();

            lingering.send("orders", "k", "x".repeat(500));

            assertThat(value("producer.buffer.used.bytes")).isBetween(500.0, 600.0);
            assertThat(value("producer.buffer.limit.bytes")).isEqualTo(33 << 20);
            lingering.close();
            assertThat(value("producer.buffer.used.bytes")).isZero();
            assertThat(value("producer.buffer.limit.bytes")).isEqualTo(1 << 20);
        }
    }

    @Test
    void shouldShowAConsumerThatStoppedPollingAndNothingThatThePageLacks() throws Exception {
        try (var client = builder().connect()) {
            new ThalwegMetrics(client.metrics()).bindTo(registry);
            var producer = client.producer(Serdes.string(), Serdes.string()).build();
            var consumer = client.consumer(Serdes.string(), Serdes.string())
                    .group("billing")
                    .build();
            consumer.subscribe(List.of("orders"));
            producer.send("orders", "k", "read").join();
            consumer.poll(LONG);
            consumer.commit();

            producer.send(ProducerRecord.of("orders", "k", "refused").toPartition(9))
                    .exceptionally(_ -> null);
            producer.send("orders", "k", "unread");
            producer.send("orders", "k", "unread").join();

            Awaitility.await()
                    .forever()
                    .until(() -> value("consumer.lag", "group", "billing", "partition", "0") == 2
                            && value("consumer.buffer.used.bytes") > 0);
            Awaitility.await()
                    .untilAsserted(() -> assertThat(
                                    List.of("records", "assigned.partitions", "rebalances", "commit.latency"))
                            .allSatisfy(name ->
                                    assertThat(value("consumer." + name)).isEqualTo(1)));
            assertThat(value("consumer.fetch.latency")).isPositive();
            assertThat(client.metrics().all().stream().map(MetricsTest::row)).hasSameElementsAs(documented());
            consumer.close();
            Awaitility.await()
                    .forever()
                    .until(() -> registry.find("thalweg.consumer.lag").meters().isEmpty());
        }
    }

    private static String row(Metric metric) {
        String tags = metric.tags().keySet().stream()
                .filter(tag -> !tag.equals("client"))
                .sorted()
                .collect(Collectors.joining(", "));
        return ("| `" + metric.name() + "` | " + metric.kind().name().toLowerCase(Locale.ROOT) + " | " + tags).strip();
    }

    private static List<String> documented() throws IOException {
        return Files.readAllLines(Path.of("../../docs/client.md")).stream()
                .filter(line -> line.startsWith("| `thalweg."))
                .map(line -> line.substring(0, line.lastIndexOf(" | ")))
                .toList();
    }
}
