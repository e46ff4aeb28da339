package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import io.thalweg.objectstore.FolderStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A Kafka producer writes a batch of 16,000,000 bytes that no codec shrinks. It follows a batch with which it would not
 * fit into one message. The topic {@code tiered} has it in the bucket, and {@code tail} only on disk.
 */
@Slow
@Timeout(300)
final class LargestBatchIT {
    /** Kafka's batch header has 61 bytes, and the framing of this record 13. */
    private static final List<Integer> VALUE_BYTES = List.of(900_000, 16_000_000 - 74, 10);

    private static final List<Integer> HASHES = new ArrayList<>();
    private static final List<String> TOPICS = List.of("tiered", "tail");

    @TempDir
    private static Path folder;

    private static String kafkaPort;
    private static CopiedCluster source;

    private final CopiedCluster target;

    LargestBatchIT(@TempDir Path directory) {
        target = CopiedCluster.open(directory, Map.of());
    }

    @BeforeAll
    static void write() throws Exception {
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        kafkaPort = "127.0.0.1:" + FreePorts.find(1).get(0);
        source = CopiedCluster.open(folder.resolve("source"), Map.of("listener.kafka.bind", kafkaPort));
        source.run("backup enable", folder.resolve("bucket")).ended(0);
        String create = "topic create --partitions 1 --config max.message.bytes=50MiB --config";
        source.run(create, "remote.log.copy.disable=true", "tiered").ended(0, "above 16000000 bytes are rejected");
        source.run(create, "remote.log.copy.disable=true", "tail").ended(0);
        Map<String, Object> settings = Map.of("bootstrap.servers", kafkaPort, "max.request.size", 20_000_000);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int bytes : VALUE_BYTES) {
                byte[] value = new byte[bytes];
                new Random(bytes).nextBytes(value);
                HASHES.add(Arrays.hashCode(value));
                for (String topic : TOPICS) {
                    producer.send(new ProducerRecord<>(topic, value)).get();
                }
            }
        }
        source.run("topic alter tiered --reset remote.log.copy.disable --config local.retention.ms=0")
                .ended(0);
        await().atMost(CopiedCluster.PATIENCE)
                .until(() -> source.client().admin().describeTiers("tiered").join().values().stream()
                        .allMatch(tiers -> tiers.localStart() >= 2));
    }

    @AfterEach
    void stopTarget() {
        target.close();
    }

    @AfterAll
    static void stop() {
        System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
        source.close();
    }

    @Test
    void shouldRestoreItFromABackup() {
        source.run("backup create", folder.resolve("backup")).ended(0);
        target.run("backup restore", folder.resolve("backup")).ended(0);

        assertCopied();
    }

    @Test
    void shouldRestoreItFromTheTierAndACut() {
        String tier = source.run("cluster tiering status").json().get("tierId").asString();
        var cuts = new StoredCuts(Buckets.adapt(new FolderStore(folder.resolve("bucket"))), tier);
        Instant now = Instant.now();
        await().atMost(CopiedCluster.PATIENCE)
                .until(() -> cuts.ids().stream().map(CutId::time).anyMatch(now::isBefore));

        target.run("backup restore --replay", folder.resolve("bucket")).ended(0);

        assertCopied();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--from", "--from-kafka"})
    void shouldMirrorIt(String option) {
        String from = option.equals("--from") ? source.name() : kafkaPort;
        CommandRun.of("mirror", "--until-end", "--timeout=2m", option, from, "--to", target.name())
                .ended(0);

        assertCopied();
    }

    private void assertCopied() {
        for (String topic : TOPICS) {
            List<Integer> hashes = new ArrayList<>();
            var partition = new TopicPartition(topic, 0);
            try (var consumer =
                    target.client().consumer(Serdes.bytes(), Serdes.bytes()).build()) {
                consumer.assign(List.of(partition));
                consumer.seek(partition, Position.earliest());
                await().pollInSameThread().atMost(CopiedCluster.PATIENCE).until(() -> {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> hashes.add(Arrays.hashCode(record.value())));
                    return hashes.size() >= HASHES.size();
                });
            }
            assertThat(hashes).as(partition.toString()).isEqualTo(HASHES);
            assertThat(target.client().admin().describeTopic(topic).join().config())
                    .containsEntry("max.message.bytes", "52428800");
        }
    }
}
