package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.codec.compression.Codec;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.RegisterSchemaRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaServiceGrpc;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Schema id validation on each path by which a client writes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SchemaValidationIT {

    private static final String UNKNOWN = "\0\0\0\1\0";

    private KafkaCluster cluster;

    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 3);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void shouldLetAnIdempotentProducerContinueAfterRejections(String codec) throws Exception {
        String id = create(codec, 1);
        List<String> values = List.of("plain", id + "a", id + "b", UNKNOWN, id + "c");
        // Too long for two records to share a batch.
        String key = "k".repeat(1_000);
        List<Future<RecordMetadata>> sent = new ArrayList<>();

        try (var producer = cluster.producer("compression.type", codec, "batch.size", "0", "retry.backoff.ms", "5")) {
            values.forEach(value -> sent.add(producer.send(new ProducerRecord<>(codec, key, value))));
            producer.flush();
        }

        assertThatThrownBy(sent.get(0)::get).hasCauseInstanceOf(InvalidRecordException.class);
        assertThatThrownBy(sent.get(3)::get)
                .hasMessageContaining("id 256, which is not in subject " + codec + "-value");
        assertThat(List.of(1, 2, 4))
                .map(index -> sent.get(index).get().offset())
                .containsExactly(0L, 1L, 2L);
        assertThat(leader(codec).values(codec, 0, 0)).containsExactly(id + "a", id + "b", id + "c");
    }

    @Test
    void shouldNameTheInvalidRecordAndFailOnlyItsTransaction() {
        String id = create("paid", 1);
        try (var producer = cluster.producer("transactional.id", "payer", "linger.ms", "60000")) {
            producer.initTransactions();
            producer.beginTransaction();
            var valid = producer.send(new ProducerRecord<>("paid", id + "aborted"));
            var invalid = producer.send(new ProducerRecord<>("paid", "plain"));

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            assertThatThrownBy(valid::get).hasMessageContaining("part of a batch");
            assertThatThrownBy(invalid::get).hasMessageContaining("record 1 of the batch has no schema id");

            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("paid", id + "committed"));
            producer.commitTransaction();
        }
        // A commit returns before its marker makes the records visible.
        soon(() -> assertThat(leader("paid").values("paid", 0, 0)).containsExactly(id + "committed"));
    }

    @Test
    void shouldCheckPlainRecordsThroughEveryBroker() {
        String id = create("plain", 1);
        String foreign = create("foreign", 1);

        assertRejected(() -> leader("plain").produce("plain", 0, id, ""), "record 1");
        for (int broker = 1; broker <= 3; broker++) {
            RawClient client = new RawClient(cluster.brokers().channel(broker));
            assertRejected(() -> client.forward("plain", 0, foreign), "not in subject");
            client.forward("plain", 0, id + broker);
        }

        assertThat(leader("plain").values("plain", 0, 0)).containsExactly(id + 1, id + 2, id + 3);
    }

    @Test
    void shouldStoreNoPartOfARequestThatTheBrokerSplits() {
        String id = create("split", 3);
        var produces = ProduceServiceGrpc.newBlockingStub(cluster.brokers().channel(2));
        var request = ProduceRequest.newBuilder().setTopic("split").setPartition(-1);
        for (int i = 0; i < 20; i++) {
            request.getRecordsBuilder()
                    .addRecordsBuilder()
                    .setKey(ByteString.copyFromUtf8("key" + i))
                    .setValue(ByteString.copyFromUtf8(i == 17 ? UNKNOWN : id));
        }

        assertRejected(() -> produces.produce(request.build()), "record 17");

        request.getRecordsBuilder().removeRecords(17);
        assertThat(produces.produce(request.build()).getPositionsList())
                .filteredOn(position -> position.getOffset() == 0)
                .hasSize(3);
    }

    @Test
    void shouldAcknowledgeTheRetryOfABatchThatWasStoredBeforeValidationBegan() {
        cluster.createTopic("retried", 1, Map.of());
        try (RawKafka raw = cluster.raw(leaderId("retried"))) {
            assertThat(send(raw, 0)).isEqualTo(Errors.NONE);
            AdminServiceGrpc.newBlockingStub(leader("retried").channel())
                    .alterTopic(AlterTopicRequest.newBuilder()
                            .setName("retried")
                            .putConfig("confluent.value.schema.validation", "true")
                            .build());

            assertThat(send(raw, 3)).isEqualTo(Errors.INVALID_RECORD);
            assertThat(send(raw, 0)).isEqualTo(Errors.NONE);
        }
        assertThat(leader("retried").fetch("retried", 0, 0).getHighWatermark()).isEqualTo(3);
    }

    /** Retries as a producer does while the broker cannot confirm an id in time. An accepted write fails at once. */
    private static void assertRejected(ThrowingCallable write, String message) {
        Throwable failure = await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> catchThrowable(write),
                        thrown -> !String.valueOf(thrown).contains("cannot confirm"));
        assertThat(failure).hasMessageContaining(message);
    }

    private static Errors send(RawKafka raw, int sequence) {
        TopicProduceData topic = new TopicProduceData().setName("retried");
        ByteBuffer batch = KafkaLibrary.sent(Codec.NONE, 7, 0, sequence, KafkaLibrary.threeRecords());
        topic.partitionData().add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch)));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        // Version 7 has no field for the invalid record.
        var response = raw.ask(request, 7, ProduceResponseData.class)
                .responses()
                .iterator()
                .next();
        return Errors.forCode(response.partitionResponses().get(0).errorCode());
    }

    /** Creates a validating topic with a schema of its own, and returns the prefix of its values. */
    private String create(String topic, int partitions) {
        cluster.createTopic(topic, partitions, Map.of("value.schema.validation", "id"));
        String schema = "{\"type\":\"fixed\",\"size\":1,\"name\":\"" + topic + "\"}";
        int id = SchemaServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .registerSchema(RegisterSchemaRequest.newBuilder()
                        .setSubject(topic + "-value")
                        .setSchema(SchemaDefinition.newBuilder().setText(schema))
                        .build())
                .getId();
        return "\0\0\0\0" + (char) id;
    }

    private int leaderId(String topic) {
        return new RawClient(cluster.brokers().channel(1))
                .metadata(topic)
                .getTopics(0)
                .getPartitions(0)
                .getLeader();
    }

    private RawClient leader(String topic) {
        return new RawClient(cluster.brokers().channel(leaderId(topic)));
    }
}
