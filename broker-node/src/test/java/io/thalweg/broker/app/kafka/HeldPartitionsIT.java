package io.thalweg.broker.app.kafka;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.HeldPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's consumers read a topic that has grown from one partition to two, with an abort just below the fence. */
final class HeldPartitionsIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition PARENT = new TopicPartition(TOPIC, 0);
    private static final Duration POLL = Duration.ofMillis(50);

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;
    private static Admin admin;

    /** Has the protocol name of Kafka Streams. */
    public static final class StreamsAssignor extends RangeAssignor {
        @Override
        public String name() {
            return "stream";
        }
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = KafkaCluster.start(folder, 1);
        admin = cluster.admin();
        cluster.createTopic(TOPIC, 1, Map.of());
        try (var producer = cluster.producer("transactional.id", "writer")) {
            producer.initTransactions();
            producer.beginTransaction();
            for (String value : List.of("1", "2", "3")) {
                producer.send(new ProducerRecord<>(TOPIC, "key", value)).get();
            }
            producer.commitTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(TOPIC, "key", "aborted")).get();
            producer.abortTransaction();
        }
        grow(TOPIC);
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(TOPIC, 1, "key", "4")).get();
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldReleaseTheChildWhenTheLastRecordOfTheParentIsCommitted(String protocol) {
        try (var consumer = cluster.consumer(
                "group.id", protocol, "group.protocol", protocol, "isolation.level", "read_committed")) {
            List<String> values = new ArrayList<>();
            consumer.subscribe(List.of(TOPIC));
            until(() -> poll(consumer, values) >= 3);
            await().pollInSameThread().during(Duration.ofSeconds(3)).until(() -> poll(consumer, values) == 3);
            consumer.commitSync(Map.of(PARENT, new OffsetAndMetadata(2)));
            await().pollInSameThread().during(Duration.ofSeconds(3)).until(() -> poll(consumer, values) == 3);
            assertThat(held(protocol)).singleElement().satisfies(held -> {
                assertThat(List.of(held.getPartition(), held.getWaitsFor())).containsExactly(1, 0);
                assertThat(held.getFence()).isGreaterThan(3);
            });

            consumer.commitSync(Map.of(PARENT, new OffsetAndMetadata(3)));
            until(() -> poll(consumer, values) >= 4);
            assertThat(values).containsExactly("1", "2", "3", "4");
            assertThat(held(protocol)).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "consumer"})
    void shouldStoreTheEndOfTheChildForAGroupThatBeginsAtTheEndAndNeverCommits(String protocol) {
        try (var consumer = cluster.consumer(
                "group.id", "late-" + protocol, "group.protocol", protocol, "auto.offset.reset", "latest")) {
            List<String> values = new ArrayList<>();
            var child = new TopicPartition(TOPIC, 1);
            consumer.subscribe(List.of(TOPIC));

            until(() -> poll(consumer, values) == 0 && consumer.assignment().contains(child));

            assertThat(requireNonNull(consumer.committed(Set.of(child)).get(child))
                            .offset())
                    .isOne();
        }
    }

    @Test
    void shouldDeliverTheChildOfAnOrderedQueueLast() throws Exception {
        var settings = Map.of(
                        "order",
                        "key",
                        "share.auto.offset.reset",
                        "earliest",
                        "share.isolation.level",
                        "read_committed")
                .entrySet()
                .stream()
                .map(one -> new AlterConfigOp(new ConfigEntry(one.getKey(), one.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "jobs"), settings))
                .all()
                .get();
        try (var worker = new KafkaShareConsumer<>(
                cluster.settings("group.id", "jobs"), new StringDeserializer(), new StringDeserializer())) {
            List<String> values = new ArrayList<>();
            worker.subscribe(List.of(TOPIC));
            until(() -> {
                worker.poll(POLL).forEach(record -> values.add(record.value()));
                return values.size() >= 4;
            });
            assertThat(values).containsExactly("1", "2", "3", "4");
        }
    }

    @Test
    void shouldRejectAGrowthWhileKafkaStreamsReadsTheTopic() throws Exception {
        cluster.createTopic("clicks", 1, Map.of());
        try (var producer = cluster.producer();
                var consumer = cluster.consumer(
                        "group.id", "counts", "partition.assignment.strategy", StreamsAssignor.class.getName())) {
            producer.send(new ProducerRecord<>("clicks", "key", "1")).get();
            consumer.subscribe(List.of("clicks"));
            until(() -> !consumer.poll(POLL).isEmpty());

            assertThatThrownBy(() -> grow("clicks")).hasMessageContaining("Kafka Streams");
        }
        grow("clicks");
    }

    private static void grow(String topic) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    }

    private static int poll(KafkaConsumer<String, String> consumer, List<String> values) {
        consumer.poll(POLL).forEach(record -> values.add(record.value()));
        return values.size();
    }

    private static void until(Callable<Boolean> condition) {
        await().pollInSameThread().atMost(Duration.ofSeconds(25)).until(condition);
    }

    private static List<HeldPartition> held(String group) {
        return GroupServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .describeGroup(DescribeGroupRequest.newBuilder().setGroup(group).build())
                .getHeldList();
    }
}
