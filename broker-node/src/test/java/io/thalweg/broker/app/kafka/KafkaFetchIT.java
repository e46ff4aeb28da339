package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.storage.cache.Eviction;
import io.thalweg.harness.ReleaseOnly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetch sessions and reads from followers. Broker n is in the rack {@code rack-n}, and broker 1 leads all topics. */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaFetchIT {
    private static final int BY_NAME = 12;
    private static final int BY_ID = 17;

    private final KafkaCluster cluster;
    private final Admin admin;
    private final Path directory;

    KafkaFetchIT(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 3, id -> Map.of("broker.rack", "rack-" + id));
        admin = cluster.admin();
        this.directory = directory;
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {7, BY_ID})
    void shouldReturnOnlyThePartitionsThatChanged(int version) throws Exception {
        String topic = "changes-" + version;
        try (RawSession session = session(1, version, topic, create(topic, 3))) {
            assertThat(session.fetch(Map.of(0, 0, 1, 0, 2, 0))).containsExactly("0: end 0", "1: end 0", "2: end 0");
            assertThat(session.fetch(Map.of())).isEmpty();

            session.send(session.waiting());
            produce(topic, 1, "a", "b");
            assertThat(session.receive()).containsExactly("1: end 2 [0, 1]");
            assertThat(session.fetch(Map.of())).as("same offset").containsExactly("1: end 2 [0, 1]");
            assertThat(session.fetch(Map.of(1, 2))).isEmpty();

            admin.deleteRecords(Map.of(new TopicPartition(topic, 1), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
            TestCluster.soon(() -> assertThat(session.fetch(Map.of())).containsExactly("1: end 2 start 1"));
        }
    }

    @Test
    void shouldServePartitionsInTurnWhenOnlyOneFits() throws Exception {
        Uuid id = create("turns", 3);
        for (int batch = 0; batch < 6; batch++) {
            produce("turns", batch % 3, "x");
        }
        try (RawSession session = session(1, BY_ID, "turns", id)) {
            assertThat(session.fetch(session.next(Map.of(0, 0, 1, 0, 2, 0)).setMaxBytes(1)))
                    .containsExactly("0: end 2 [0]", "1: end 2", "2: end 2");
            assertThat(session.fetch(session.next(Map.of(0, 1)).setMaxBytes(1))).containsExactly("1: end 2 [0]");
            assertThat(session.fetch(session.next(Map.of(1, 1)).setMaxBytes(1))).containsExactly("2: end 2 [0]");
            assertThat(session.fetch(session.next(Map.of(2, 1)).setMaxBytes(1))).containsExactly("0: end 2 [1]");
        }
    }

    @Test
    void shouldWaitForTheDiskEvenWithoutAWaitTime() throws Exception {
        Uuid id = create("cold", 1);
        for (int batch = 0; batch < 6; batch++) {
            produce("cold", 0, "x".repeat(900_000));
        }
        try (Stream<Path> files =
                Files.find(directory, 6, (file, attributes) -> file.toString().endsWith(".journal"))) {
            for (Path file : files.toList()) {
                Eviction.evict(file);
            }
        }

        try (RawSession session = session(1, BY_ID, "cold", id)) {
            assertThat(session.fetch(session.next(Map.of(0, 0)).setMaxWaitMs(0).setMaxBytes(1)))
                    .containsExactly("0: end 6 [0]");
        }
    }

    @Test
    void shouldNoticeThatAnIdleTopicWasRecreated() throws Exception {
        Uuid id = create("again", 1);
        try (RawSession byName = idle(session(1, BY_NAME, "again", id));
                RawSession byId = idle(session(1, BY_ID, "again", id))) {
            admin.deleteTopics(List.of("again")).all().get();
            create("again", 1);

            assertThat(byId.fetch(byId.waiting())).containsExactly("0: UNKNOWN_TOPIC_ID");
            assertThat(byName.fetch(Map.of())).isEmpty();
            byName.send(byName.waiting());
            produce("again", 0, "a");
            assertThat(byName.receive()).containsExactly("0: end 1 [0]");
        }
    }

    @Test
    @ReleaseOnly("waits for a reassignment or a client, and adds to the faster cases")
    void shouldNoticeThatAnIdlePartitionHasAnotherLeader() throws Exception {
        try (RawSession session = idle(session(1, BY_ID, "moved", create("moved", 1)))) {
            session.send(session.waiting());

            reassign("moved", 2, 3);

            assertThat(session.receive()).containsExactly("0: NOT_LEADER_OR_FOLLOWER");
        }
    }

    @Test
    @ReleaseOnly("waits for a reassignment or a client, and adds to the faster cases")
    void shouldKeepOneSessionForAConsumerUntilItCloses() throws Exception {
        create("consumed", 2);
        TestCluster.soon(() -> assertThat(sessions()).isZero());
        try (var consumer = cluster.consumer()) {
            consumer.assign(List.of(new TopicPartition("consumed", 0), new TopicPartition("consumed", 1)));
            for (int round = 0; round < 4; round++) {
                produce("consumed", round % 2, "r" + round);
                assertThat(poll(consumer, 1)).containsExactly("r" + round);
            }
            assertThat(sessions()).isOne();
        }
        TestCluster.soon(() -> assertThat(cluster.metric(1, "thalweg_memory_bytes", "fetch_sessions"))
                .isZero());
    }

    @Test
    void shouldServeAConsumerFromTheFollowerInItsRack() throws Exception {
        Uuid id = create("near", 1);
        TopicPartition partition = new TopicPartition("near", 0);
        awaitFollower("near", id);
        produce("near", 0, "a");
        double fromLeader = fetchedBytes(1);
        double fromFollower = fetchedBytes(2);

        try (var consumer = cluster.consumer("client.rack", "rack-2", "auto.offset.reset", "none");
                var producer = cluster.producer()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, 1)).containsExactly("a");
            producer.send(new ProducerRecord<>("near", "b".repeat(10_000))).get();
            assertThat(poll(consumer, 1)).containsExactly("b".repeat(10_000));

            assertThat(fetchedBytes(1)).isEqualTo(fromLeader);
            assertThat(fetchedBytes(2)).isGreaterThan(fromFollower + 10_000);

            reassign("near", 1, 3);
            TestCluster.soon(() ->
                    assertThat(fetchOnce(2, "near", id, 2, "rack-2")).isEqualTo("0: NOT_LEADER_OR_FOLLOWER -> 1"));
            produce("near", 0, "c");
            assertThat(poll(consumer, 1)).containsExactly("c");
        }
    }

    @Test
    @ReleaseOnly("waits for a reassignment or a client, and adds to the faster cases")
    void shouldLeaveItToTheLeaderToSayThatAnOffsetIsOutOfRange() throws Exception {
        Uuid id = create("range", 1);
        TopicPartition partition = new TopicPartition("range", 0);
        awaitFollower("range", id);
        produce("range", 0, "a");

        assertThat(fetchOnce(2, "range", id, 9, "rack-2")).isEqualTo("0: NOT_LEADER_OR_FOLLOWER -> 1");
        assertThat(fetchOnce(1, "range", id, 9, "rack-2")).isEqualTo("0: OFFSET_OUT_OF_RANGE");
        try (var consumer = cluster.consumer("client.rack", "rack-2", "auto.offset.reset", "none")) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(poll(consumer, 1)).containsExactly("a");
            consumer.seek(partition, 9);
            assertThatThrownBy(() -> poll(consumer, 1)).isInstanceOf(OffsetOutOfRangeException.class);
        }
    }

    @Test
    void shouldRedirectOnlyToTheConsumersRackAndOnlyOnce() throws Exception {
        Uuid id = create("racks", 1);
        awaitFollower("racks", id);
        produce("racks", 0, "a");

        for (String rack : List.of("", "rack-1", "unknown")) {
            assertThat(fetchOnce(1, "racks", id, 0, rack)).isEqualTo("0: end 1 [0]");
            assertThat(fetchOnce(2, "racks", id, 0, rack)).isEqualTo("0: NOT_LEADER_OR_FOLLOWER");
        }
        try (RawSession session = session(1, BY_ID, "racks", id)) {
            assertThat(session.fetch(Map.of(0, 1))).containsExactly("0: end 1");
            assertThat(session.fetch(Map.of())).isEmpty();
            assertThat(session.fetch(session.waiting().setRackId("rack-2"))).containsExactly("0: end 1 -> 2");
            assertThat(session.fetch(session.next(Map.of(0, 0)).setRackId("rack-2")))
                    .containsExactly("0: end 1 [0]");
        }
    }

    /** Waits until broker 1 sends consumers to broker 2, and broker 2 serves them. */
    private void awaitFollower(String topic, Uuid id) {
        TestCluster.soon(() -> {
            assertThat(fetchOnce(1, topic, id, 0, "rack-2")).isEqualTo("0: end 0 -> 2");
            assertThat(fetchOnce(2, topic, id, 0, "rack-2")).isEqualTo("0: end 0");
        });
    }

    private String fetchOnce(int broker, String topic, Uuid id, int offset, String rack) {
        try (RawSession session = session(broker, BY_ID, topic, id)) {
            return session.fetch(session.next(Map.of(0, offset)).setRackId(rack))
                    .get(0);
        }
    }

    private RawSession session(int broker, int version, String topic, Uuid id) {
        return new RawSession(cluster.raw(broker), version, topic, id);
    }

    private static RawSession idle(RawSession session) {
        assertThat(session.fetch(Map.of(0, 0))).containsExactly("0: end 0");
        assertThat(session.fetch(Map.of())).isEmpty();
        return session;
    }

    private Uuid create(String topic, int partitions) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        IntStream.range(0, partitions).forEach(index -> replicas.put(index, List.of(1, 2, 3)));
        Uuid id = admin.createTopics(List.of(new NewTopic(topic, replicas)))
                .topicId(topic)
                .get();
        cluster.brokers().awaitServed(topic);
        return id;
    }

    private void reassign(String topic, Integer... replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(List.of(replicas)));
        admin.alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), target))
                .all()
                .get();
    }

    private void produce(String topic, int partition, String... values) {
        new RawClient(cluster.brokers().channel(1)).produce(topic, partition, values);
    }

    private double sessions() {
        return cluster.metric(1, "thalweg_kafka_fetch_sessions", "");
    }

    private double fetchedBytes(int broker) {
        return cluster.metric(broker, "thalweg_fetch_bytes_total", "");
    }

    private static List<String> poll(Consumer<String, String> consumer, int count) {
        List<String> values = new ArrayList<>();
        for (int polls = 0; values.size() < count && polls < 60; polls++) {
            consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
        }
        return values;
    }
}
