package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.storage.rocksdb.StorageSettings;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kafka's clients read large batches from a table in which one bit is flipped. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "batches are sent from their files only on Linux")
final class KafkaSendfileIT {
    private static final String TOPIC = "large";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final String FAULTS = "thalweg_partition_faults_total";
    private static final String PASS_PROPERTY = "thalweg.retention.millis";

    /** Of 100 KB each, so that the first ones have left the leader's memory and its journal. */
    private static final int RECORDS = 80;

    private static final int DAMAGED = 3;

    @TempDir
    Path directory;

    @Test
    void shouldRepairDamageThatOnlyTheConsumerHasSeen() throws Exception {
        try (KafkaCluster cluster = start(3, Map.of())) {
            int leader = fill(cluster, 3);
            try (var consumer = cluster.consumer()) {
                read(consumer, 0);
            }
            damage(leader);

            try (var consumer = cluster.consumer()) {
                assertThatThrownBy(() -> read(consumer, 0))
                        .isInstanceOf(KafkaException.class)
                        .hasStackTraceContaining("is corrupt");
                assertThat(consumer.position(PARTITION)).isEqualTo(DAMAGED);
                // The consumer stays connected, and does not fetch again.
                TestCluster.soon(
                        () -> assertThat(cluster.metric(leader, FAULTS, "")).isOne());
            }

            try (var restarted = cluster.consumer()) {
                read(restarted, DAMAGED);
            }
            TestCluster.soon(() ->
                    assertThat(find(leader, value(DAMAGED))).as("repaired").isNotEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({"librdkafka, true", "apache-kafka-java, false"})
    void shouldVerifyForOtherClientsAndIfSendfileIsDisabled(String software, String sendfile) throws Exception {
        try (KafkaCluster cluster = start(1, Map.of("kafka.sendfile", sendfile))) {
            damage(fill(cluster, 1));
            RawKafka raw = cluster.raw(1);
            raw.ask(
                    new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1"),
                    3,
                    ApiVersionsResponseData.class);
            try (RawSession session = new RawSession(raw, 12, TOPIC, Uuid.ZERO_UUID)) {
                assertThat(session.fetch(session.next(Map.of(0, 0)).setMaxBytes(1 << 20)))
                        .containsExactly("0: NOT_LEADER_OR_FOLLOWER");
            }
            TestCluster.soon(() -> assertThat(cluster.metric(1, FAULTS, "")).isOne());
        }
    }

    @Test
    void shouldCopyForAConnectionWithTls() throws Exception {
        TestCertificates files = new TestCertificates(directory.resolve("tls"))
                .write(TestCertificates.OURS.issue(TestCertificates.BROKER), TestCertificates.OURS);
        Map<String, String> tls = Map.of(
                "tls.certificate", files.certificate().toString(),
                "tls.key", files.key().toString(),
                "tls.authorities", files.authorities().toString());
        String[] client = {
            "security.protocol", "SSL",
            "ssl.truststore.type", "PEM",
            "ssl.truststore.certificates", TestCertificates.OURS.certificatePem()
        };
        try (KafkaCluster cluster = start(1, tls)) {
            fill(cluster, 1, client);
            try (var consumer = cluster.consumer(client)) {
                read(consumer, 0);
            }
        }
    }

    private KafkaCluster start(int brokers, Map<String, String> settings) {
        System.setProperty(StorageSettings.JOURNAL_PROPERTY, Integer.toString(4 << 20));
        // No pass runs, so the scrubber does not find the damage first.
        System.setProperty(PASS_PROPERTY, "3600000");
        try {
            return KafkaCluster.start(directory, brokers, id -> settings);
        } finally {
            System.clearProperty(StorageSettings.JOURNAL_PROPERTY);
            System.clearProperty(PASS_PROPERTY);
        }
    }

    private static String value(long offset) {
        return "record " + offset + ":" + "x".repeat(100_000);
    }

    /** Returns the leader, once it has the first records in a table. */
    private int fill(KafkaCluster cluster, int replicas, String... client) throws Exception {
        try (Admin admin = cluster.admin(client);
                var producer = cluster.producer(client)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) replicas)))
                    .all()
                    .get();
            for (int offset = 0; offset < RECORDS; offset++) {
                producer.send(new ProducerRecord<>(TOPIC, value(offset))).get();
            }
            int leader = producer.partitionsFor(TOPIC).get(0).leader().id();
            TestCluster.soon(() -> assertThat(find(leader, value(DAMAGED + 10))).isNotEmpty());
            return leader;
        }
    }

    private static void read(KafkaConsumer<String, String> consumer, long from) {
        consumer.assign(List.of(PARTITION));
        consumer.seek(PARTITION, from);
        long next = from;
        while (next < RECORDS) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofSeconds(1))) {
                assertThat(record.offset()).isEqualTo(next);
                assertThat(record.value().equals(value(next++))).isTrue();
            }
        }
    }

    /** Returns the tables of a broker that contain a text. */
    private List<Path> find(int broker, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files =
                Files.list(directory.resolve("broker-" + broker).resolve("logs"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".sst")).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    private void damage(int broker) throws IOException {
        Path table = find(broker, value(DAMAGED)).get(0);
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.seek(Files.readString(table, StandardCharsets.ISO_8859_1).indexOf(value(DAMAGED)) + 50_000L);
            file.write('x' ^ 1);
        }
    }
}
