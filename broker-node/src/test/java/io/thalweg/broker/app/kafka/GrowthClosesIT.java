package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.net.certificate.TestCertificates.BROKER;
import static io.thalweg.broker.net.certificate.TestCertificates.OURS;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.net.certificate.TlsProbe;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A growth closes the connections of Kafka's producers. One without idempotence repeats each request whose response it
 * has not read, so no such request may be stored.
 */
final class GrowthClosesIT {
    private static final int VERSION = 9;
    private static final String OTHER = "other";

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        TestCertificates files = new TestCertificates(folder.resolve("tls")).write(OURS.issue(BROKER), OURS);
        Map<String, String> settings = Map.of(
                "tls.mode", "optional",
                "tls.certificate", files.certificate().toString(),
                "tls.key", files.key().toString(),
                "tls.authorities", files.authorities().toString());
        cluster = KafkaCluster.start(folder, 1, _ -> settings);
        admin = cluster.admin();
        cluster.createTopic(OTHER, 1, Map.of());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    /** A client whose write fails gives up the connection, and with it the responses that it has yet to read. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDropFurtherRequestsWithoutAReset(boolean tls) throws Exception {
        String topic = "reset-" + tls;
        createWithKey(topic);
        try (RawKafka producer = writerOf(topic, tls)) {
            long end = endOfOther();

            grow(topic);
            assertThat(producer.awaitEnd()).isEmpty();
            // More than the buffers of both sockets hold.
            for (int i = 0; i < 20; i++) {
                producer.send(request(OTHER, 1, 1_000_000), VERSION);
            }

            assertThat(endOfOther()).isEqualTo(end);
        }
    }

    @Test
    void shouldFinishARequestThatIsPartlyStored() throws Exception {
        createWithKey("partly");
        try (RawKafka producer = writerOf("partly", false);
                RawKafka idle = writerOf("partly", false)) {
            long end = endOfOther();
            byte[] frame = RawKafka.frame(request(OTHER, 3, 1_000_000), VERSION, 1);
            producer.write(Arrays.copyOf(frame, 1_500_000));
            soon(() -> assertThat(endOfOther()).isEqualTo(end + 1));

            grow("partly");
            assertThat(idle.awaitEnd()).isEmpty();
            producer.write(Arrays.copyOfRange(frame, 1_500_000, frame.length));

            assertThat(receive(producer))
                    .extracting(PartitionProduceResponse::baseOffset)
                    .containsExactly(end, end + 1, end + 2);
            assertThat(producer.awaitEnd()).isEmpty();
        }
    }

    private static void createWithKey(String topic) throws Exception {
        cluster.createTopic(topic, 1, Map.of());
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(topic, "key", "value")).get();
        }
    }

    private static RawKafka writerOf(String topic, boolean tls) throws Exception {
        RawKafka raw = tls ? new RawKafka(new TlsProbe(null).connect(cluster.port(1))) : cluster.raw(1);
        raw.send(request(topic, 1, 1), VERSION);
        assertThat(receive(raw)).allMatch(result -> result.errorCode() == 0);
        return raw;
    }

    private static void grow(String topic) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
    }

    private static long endOfOther() {
        var partition = new TopicPartition(OTHER, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .toCompletionStage()
                .toCompletableFuture()
                .join()
                .offset();
    }

    private static ProduceRequestData request(String name, int batches, int bytes) {
        ByteBuffer batch = sent(Codec.NONE, records(1, bytes));
        var topic = new TopicProduceData().setName(name);
        for (int i = 0; i < batches; i++) {
            topic.partitionData()
                    .add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.duplicate())));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        return request;
    }

    private static Iterable<PartitionProduceResponse> receive(RawKafka raw) {
        return raw.receive(VERSION, ProduceResponseData.class)
                .responses()
                .iterator()
                .next()
                .partitionResponses();
    }
}
