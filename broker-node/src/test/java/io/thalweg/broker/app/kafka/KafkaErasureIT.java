package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DescribeErasureRequest;
import io.thalweg.proto.v1.EraseKeyRequest;
import io.thalweg.proto.v1.ErasureServiceGrpc;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListUndoRequest;
import io.thalweg.proto.v1.TrimPartitionRequest;
import io.thalweg.proto.v1.UndoEntry;
import io.thalweg.proto.v1.UndoKind;
import io.thalweg.proto.v1.UndoRequest;
import io.thalweg.proto.v1.UndoServiceGrpc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The erasure or deletion of a key that has moved from partition 0 to partition 1, as readers see it. */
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

        long offset = erase("people");

        assertThat(parentValues("people", "read_uncommitted")).doesNotContainNull();
        assertThat(fetch("people", false)).noneMatch(RecordBatch::isErasure);
        awaitRemoval("people", offset);
        assertThat(fetch("people", false)).noneMatch(RecordBatch::isErasure);
        assertThat(fetch("people", true)).anyMatch(RecordBatch::isInheritedMark);
        assertThat(parentValues("people", "read_uncommitted")).containsExactly("public");
        assertThat(parentValues("people", "read_committed")).containsExactly("public");
        send("people", STAYS, "later");
        assertThat(parentValues("people", "read_committed")).containsExactly("public", "later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"preserve", "none"})
    void shouldEraseTheRecordsThatATrimHasHiddenFromALaterIndex(String order) throws Exception {
        String topic = "late-" + order;
        fillAndGrow(topic, Map.of("key.order", order));
        var index = new AlterConfigOp(new ConfigEntry("key.index", "true"), AlterConfigOp.OpType.SET);
        try (var admin = cluster.admin()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(index)))
                    .all()
                    .get();
        }
        TestCluster.soon(
                () -> assertThatThrownBy(() -> erase(topic)).hasMessageContaining("Lookups would miss records"));
        AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .trimPartition(TrimPartitionRequest.newBuilder()
                        .setTopic(topic)
                        .setOffset(1)
                        .build());

        var offset = new AtomicLong();
        TestCluster.soon(() -> assertThatCode(() -> offset.set(erase(topic))).doesNotThrowAnyException());
        awaitRemoval(topic, offset.get());

        var undo = UndoServiceGrpc.newBlockingStub(cluster.brokers().channel(1));
        UndoEntry trim = undo.listUndo(ListUndoRequest.getDefaultInstance()).getEntriesList().stream()
                .filter(entry -> entry.getKind() == UndoKind.UNDO_KIND_TRIM
                        && entry.getName().equals(topic))
                .findFirst()
                .orElseThrow();
        undo.undo(UndoRequest.newBuilder().setId(trim.getId()).build());
        TestCluster.soon(() -> assertThatCode(() -> fetch(topic, false)).doesNotThrowAnyException());
        assertThat(parentValues(topic, "read_committed")).containsExactly("public");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRemoveADeletedValueFromAnIdleParentAndKeepItsEnd(boolean endsAborted) throws Exception {
        String topic = "idle-" + endsAborted;
        cluster.createTopic(
                topic,
                1,
                Map.of(
                        "key.index", "true",
                        "cleanup.policy", "compact",
                        "delete.retention.ms", "1",
                        "max.compaction.lag.ms", "1"));
        send(topic, STAYS, "public");
        send(topic, MOVES, "secret");
        if (endsAborted) {
            try (var producer = cluster.producer("transactional.id", topic)) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, STAYS, "aborted")).get();
                producer.abortTransaction();
            }
        }
        grow(topic);
        long end = parentEnd(topic);

        send(topic, MOVES, null);

        Awaitility.await()
                .atMost(Duration.ofSeconds(45))
                .until(() -> parentValues(topic, "read_committed").equals(List.of("public")));
        assertThat(parentEnd(topic)).isGreaterThanOrEqualTo(end);
    }

    private long parentEnd(String topic) {
        var parent = new TopicPartition(topic, 0);
        try (var consumer = cluster.consumer()) {
            return consumer.endOffsets(List.of(parent)).getOrDefault(parent, -1L);
        }
    }

    private void awaitRemoval(String topic, long offset) {
        var question = DescribeErasureRequest.newBuilder()
                .setTopic(topic)
                .setPartition(1)
                .setOffset(offset)
                .build();
        TestCluster.soon(() -> assertThat(erasures.describeErasure(question).hasRemovedMillis())
                .isTrue());
    }

    /** The batches of the parent, as the gRPC fetch returns them. */
    private List<RecordBatch> fetch(String topic, boolean asCopy) {
        var fetches = FetchServiceGrpc.newBlockingStub(cluster.brokers().channel(1));
        var request =
                FetchRequest.newBuilder().setTopic(topic).setAsStored(asCopy).setForCut(asCopy);
        List<RecordBatch> batches = new ArrayList<>();
        FetchResponse response;
        do {
            response = fetches.fetch(request.build());
            for (RecordBatch batch :
                    RecordBatches.of(ByteBuffer.wrap(response.getBatches().toByteArray()))) {
                batches.add(batch);
                request.setOffset(batch.nextOffset());
            }
        } while (request.getOffset() < response.getHighWatermark());
        return batches;
    }

    private void fillAndGrow(String topic, Map<String, String> settings) throws Exception {
        cluster.createTopic(topic, 1, settings);
        send(topic, MOVES, "secret");
        send(topic, STAYS, "public");
        grow(topic);
    }

    private void grow(String topic) throws Exception {
        try (var admin = cluster.admin()) {
            admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        cluster.brokers().awaitServed(topic);
    }

    private void send(String topic, String key, @Nullable String value) throws Exception {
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
