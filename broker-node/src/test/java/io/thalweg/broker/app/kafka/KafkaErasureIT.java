package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.broker.app.TestCluster;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DescribeErasureRequest;
import io.thalweg.proto.v1.EraseKeyRequest;
import io.thalweg.proto.v1.ErasureServiceGrpc;
import io.thalweg.proto.v1.TrimPartitionRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The erasure of a key that has moved from partition 0 to partition 1, as Kafka's Java client sees it. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaErasureIT {
    private static final String STAYS = keyIn(0);
    private static final String MOVES = keyIn(1);

    private final KafkaCluster cluster;
    private final ErasureServiceGrpc.ErasureServiceBlockingStub erasures;

    KafkaErasureIT(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 1);
        erasures = ErasureServiceGrpc.newBlockingStub(cluster.brokers().channel(1));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldHideTheMarkInTheParentAndReachTheEndOffset() throws Exception {
        fillAndGrow("people", Map.of("key.index", "true"));

        var question = DescribeErasureRequest.newBuilder()
                .setTopic("people")
                .setPartition(1)
                .setOffset(erase("people"))
                .build();

        assertThat(parentValues("people", "read_uncommitted")).doesNotContainNull();
        TestCluster.soon(() -> assertThat(erasures.describeErasure(question).hasRemovedMillis())
                .isTrue());
        assertThat(parentValues("people", "read_uncommitted")).containsExactly("public");
        assertThat(parentValues("people", "read_committed")).containsExactly("public");
        send("people", STAYS, "later");
        assertThat(parentValues("people", "read_committed")).containsExactly("public", "later");
    }

    @Test
    void shouldRejectTheErasureIfTheIndexIsNewerThanTheGrowth() throws Exception {
        fillAndGrow("late", Map.of());
        var index = new AlterConfigOp(new ConfigEntry("key.index", "true"), AlterConfigOp.OpType.SET);
        try (var admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "late"), List.of(index)))
                    .all()
                    .get();
        }

        assertThatThrownBy(() -> erase("late")).hasMessageContaining("Lookups would miss records");

        var trims = AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1));
        var trim = TrimPartitionRequest.newBuilder().setTopic("late").setOffset(1);
        trims.trimPartition(trim.build());
        TestCluster.soon(() -> assertThatThrownBy(() -> erase("late")).hasMessageContaining("an undo can bring back"));
        trims.trimPartition(trim.setNow(true).build());
        TestCluster.soon(() -> assertThatCode(() -> erase("late")).doesNotThrowAnyException());
    }

    private void fillAndGrow(String topic, Map<String, String> settings) throws Exception {
        cluster.createTopic(topic, 1, settings);
        send(topic, MOVES, "secret");
        send(topic, STAYS, "public");
        try (var admin = cluster.admin()) {
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        cluster.brokers().awaitServed(topic);
    }

    private void send(String topic, String key, String value) throws Exception {
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        }
    }

    private long erase(String topic) {
        return erasures.eraseKey(EraseKeyRequest.newBuilder()
                        .setTopic(topic)
                        .setKey(ByteString.copyFromUtf8(MOVES))
                        .build())
                .getLastOffset();
    }

    private List<String> parentValues(String topic, String isolation) {
        var parent = new TopicPartition(topic, 0);
        List<String> values = new ArrayList<>();
        try (var consumer = cluster.consumer("isolation.level", isolation)) {
            consumer.assign(List.of(parent));
            long end = consumer.endOffsets(List.of(parent)).getOrDefault(parent, -1L);
            while (consumer.position(parent) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
        }
        return values;
    }

    private static String keyIn(int partition) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(key -> Utils.toPositive(Utils.murmur2(key.getBytes(StandardCharsets.UTF_8))) % 2 == partition)
                .findFirst()
                .orElseThrow();
    }
}
