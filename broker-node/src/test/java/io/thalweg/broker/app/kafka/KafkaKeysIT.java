package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.grpc.protobuf.StatusProto;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.local.LocalCalls;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.Record;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Kafka's Java client writes to and administers topics with a key index. Each test has its own topic. */
final class KafkaKeysIT {
    private static final int PARTITIONS = 3;
    private static final Map<String, String> INDEXED = Map.of("key.index", "true");

    private static KafkaCluster cluster;

    private String topic = "";

    @BeforeAll
    static void start(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 1);
    }

    @BeforeEach
    void chooseName(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldFindTheRecordsOfEveryCodec() throws Exception {
        cluster.createTopic(topic, PARTITIONS, INDEXED);
        List<String> codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        List<String> keys = IntStream.range(0, 20).mapToObj(key -> "k" + key).toList();
        for (String codec : codecs) {
            try (var producer = cluster.producer("compression.type", codec, "linger.ms", "60000")) {
                var sent = keys.stream()
                        .map(key -> send(producer, key, codec + key))
                        .toList();
                producer.flush();

                for (int i = 0; i < keys.size(); i++) {
                    LatestResponse found = latest(keys.get(i));
                    assertThat(found.getPartition()).isEqualTo(sent.get(i).get().partition());
                    assertThat(found.getRecord().getOffset())
                            .isEqualTo(sent.get(i).get().offset());
                    assertThat(found.getRecord().getTimestampMillis())
                            .isEqualTo(sent.get(i).get().timestamp());
                }
            }
        }

        assertThat(history("k7"))
                .isEqualTo(codecs.stream().map(codec -> codec + "k7").toList());
    }

    @Test
    void shouldRejectARecordInAnotherPartitionAndLetTheProducerContinue() throws Exception {
        var log = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger("io.thalweg.broker.kafka.produce.InvalidRecords");
        log.start();
        logger.addAppender(log);
        cluster.createTopic(topic, PARTITIONS, INDEXED);
        for (String codec : List.of("none", "zstd")) {
            try (var producer = cluster.producer("compression.type", codec)) {
                int other = (send(producer, codec, "1").get().partition() + 1) % PARTITIONS;

                assertThatThrownBy(producer.send(new ProducerRecord<>(topic, other, codec, "2"))::get)
                        .cause()
                        .isInstanceOf(InvalidRecordException.class)
                        .hasMessageContaining("partitioner=murmur2_random");

                producer.send(new ProducerRecord<>(topic, other, null, "no key"))
                        .get();
                send(producer, codec, "3").get();
                assertThat(history(codec)).containsExactly("1", "3");
            }
        }
        logger.detachAppender(log);
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.contains(topic) && line.contains("partitioner=murmur2_random"));
    }

    @Test
    void shouldFindOnlyCommittedRecords() throws Exception {
        cluster.createTopic(topic, 1, INDEXED);
        try (var producer = transactional()) {
            send(producer, "a", "aborted").get();
            assertThat(latest("a").hasRecord()).isFalse();
            producer.abortTransaction();

            producer.beginTransaction();
            long offset = send(producer, "a", "committed").get().offset();
            assertThat(latest("a").hasRecord()).isFalse();
            assertThat(history("a")).isEmpty();
            producer.commitTransaction();
            assertThat(latest("a").getRecord().getOffset()).isEqualTo(offset);

            producer.beginTransaction();
            send(producer, "a", "aborted").get();
            assertThat(latest("a").getRecord().getOffset()).isEqualTo(offset);
            producer.abortTransaction();

            append(
                            "a",
                            KeyAppendRequest.newBuilder()
                                    .setLastOffset(offset)
                                    .setVersionTopicId(latest("a").getTopicId()))
                    .get();
            assertThat(history("a")).containsExactly("committed", "appended");
        }
    }

    @Test
    void shouldNotPassOverTheRecordOfAnOpenTransaction() throws Exception {
        cluster.createTopic(topic, 1, INDEXED);
        try (var open = transactional();
                var plain = cluster.producer()) {
            send(open, "a", "1").get();
            long offset = send(plain, "a", "2").get().offset();
            send(plain, "b", "3").get();

            assertThat(latest("a").getRecord().getOffset()).isEqualTo(offset);
            assertThat(history("b")).containsExactly("3");
            assertFails(() -> history("a"), "OFFSET_NOT_YET_AVAILABLE");

            open.commitTransaction();
            assertThat(history("a")).containsExactly("1", "2");
        }
    }

    @Test
    void shouldLetAnAppendWaitForTheOutcomeOfATransaction() throws Exception {
        cluster.createTopic(topic, 1, INDEXED);
        try (var producer = transactional()) {
            send(producer, "a", "committed").get();
            Future<?> loser = waitingAppend("a");
            producer.commitTransaction();
            assertFails(loser::get, "KEY_CONFLICT");

            producer.beginTransaction();
            send(producer, "b", "aborted").get();
            Future<?> winner = waitingAppend("b");
            producer.abortTransaction();
            winner.get();
        }

        assertThat(history("a")).containsExactly("committed");
        assertThat(history("b")).containsExactly("appended");
    }

    @Test
    void shouldIndexAnExistingTopicAndThenRejectMorePartitions() throws Exception {
        cluster.createTopic(topic, PARTITIONS, Map.of());
        try (var producer = cluster.producer("compression.type", "lz4");
                Admin admin = cluster.admin()) {
            send(producer, "a", "1").get();
            assertFails(() -> latest("a"), "KEY_INDEX_UNUSABLE");

            var enable = new AlterConfigOp(new ConfigEntry("key.index", "true"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(enable)))
                    .all()
                    .get();

            soon(() -> assertThatCode(() -> latest("a")).doesNotThrowAnyException());
            assertThat(history("a")).containsExactly("1");
            assertThatThrownBy(admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(PARTITIONS + 1)))
                            .all()::get)
                    .hasMessageContaining("cannot get more partitions with key.index=true");
        }
    }

    private KafkaProducer<String, String> transactional() {
        KafkaProducer<String, String> producer = cluster.producer("transactional.id", topic);
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private Future<RecordMetadata> send(KafkaProducer<String, String> producer, String key, String value) {
        return producer.send(new ProducerRecord<>(topic, key, value));
    }

    private static KeyServiceGrpc.KeyServiceBlockingStub keys() {
        return KeyServiceGrpc.newBlockingStub(cluster.brokers().channel(1)).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private LatestResponse latest(String key) {
        return keys().latest(LatestRequest.newBuilder()
                .setTopic(topic)
                .setKey(ByteString.copyFromUtf8(key))
                .build());
    }

    private List<String> history(String key) {
        return keys()
                .history(HistoryRequest.newBuilder()
                        .setTopic(topic)
                        .setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getRecordsList()
                .stream()
                .map(record -> record.getValue().toString(UTF_8))
                .toList();
    }

    private Future<KeyAppendResponse> append(String key, KeyAppendRequest.Builder condition) {
        KeyAppendRequest request = condition
                .setTopic(topic)
                .setKey(ByteString.copyFromUtf8(key))
                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("appended")))
                .build();
        var keys = keys();
        var call = new FutureTask<>(() -> keys.append(request));
        new Thread(call).start();
        return call;
    }

    private Future<KeyAppendResponse> waitingAppend(String key) {
        Future<KeyAppendResponse> append =
                append(key, KeyAppendRequest.newBuilder().setAbsent(true));
        assertThatThrownBy(() -> append.get(200, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        return append;
    }

    private static void assertFails(ThrowingCallable call, String reason) {
        assertThatThrownBy(call)
                .extracting(problem -> LocalCalls.failure(Objects.requireNonNull(StatusProto.fromThrowable(problem)))
                        .reason())
                .isEqualTo(StatusMapper.reason(reason));
    }
}
