package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A topic is altered while a batch waits in the producer. Only the records that the topic now rejects fail. */
@Timeout(60)
final class ProducerOfAlteredTopicTest {
    private final FakeCluster cluster;
    private final ThalwegClient client;
    private final Producer<String, String> producer;

    ProducerOfAlteredTopicTest() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("accounts", 1);
        client = cluster.client().connect();
        producer = client.producer(Serdes.string(), Serdes.string())
                .linger(Duration.ofSeconds(50))
                .build();
        CompletableFuture<RecordMetadata> first = producer.send("accounts", "key", "first");
        producer.flush().join();
        first.join();
    }

    @AfterEach
    void stop() {
        client.close(Duration.ZERO);
        cluster.close();
    }

    @Test
    void shouldFailOnlyTheKeylessRecordOfATopicThatBecameCompacted() {
        var sends = Stream.of("ann", null, "bob")
                .map(key -> producer.send("accounts", key, "value"))
                .toList();

        alterAndFlush(Map.of("cleanup.policy", "compact,delete"));

        assertThat(offsets(sends)).containsExactly(1L, -1L, 2L);
    }

    @Test
    void shouldFailOnlyTheRecordThatExceedsALoweredSizeLimit() {
        var sends = Stream.of(600, 600, 5_000, 600)
                .map(size -> producer.send("accounts", "key", "v".repeat(size)))
                .toList();

        alterAndFlush(Map.of("max.message.bytes", "1000"));

        assertThat(offsets(sends)).containsExactly(1L, 2L, -1L, 3L);
    }

    /** Metadata arrives in order, so the client knows the settings once it knows a topic that was created later. */
    private void alterAndFlush(Map<String, String> config) {
        cluster.configure("accounts", config);
        cluster.createTopic("later", 1);
        client.producer(Serdes.string(), Serdes.string()).build().sendAndWait(ProducerRecord.of("later", "value"));
        assertThatThrownBy(producer.flush()::join).hasMessageContaining("not delivered");
    }

    private static List<Long> offsets(List<CompletableFuture<RecordMetadata>> sends) {
        return sends.stream()
                .map(send -> send.thenApply(RecordMetadata::offset)
                        .exceptionally(failure -> -1L)
                        .join())
                .toList();
    }
}
