package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The topic names and settings that Kafka's applications declare. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaTopicSettingsIT {

    private KafkaCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = KafkaCluster.start(folder, 3, id -> Map.of("num.partitions", "4"));
        admin = cluster.admin();
        TestCluster.soon(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(3));
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldServeATopicWithTwoUnderscoresLikeAnyOther() throws Exception {
        String name = "__debezium-heartbeat.shop";
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>(name, "beat")).get();
        }

        TestCluster.soon(() ->
                assertThat(admin.listTopics().names().get()).contains(name).doesNotContain("__coordinator"));
        try (var consumer = cluster.consumer("group.id", "beats")) {
            consumer.subscribe(Pattern.compile("__.*"));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .map(record -> record.value())
                    .containsExactly("beat");
        }
        admin.deleteTopics(List.of(name)).all().get();
    }

    @Test
    void shouldGiveNewTopicsTheDefaultNumberOfPartitions() throws Exception {
        var created = admin.createTopics(List.of(
                new NewTopic("unsaid", Optional.empty(), Optional.empty()),
                new NewTopic("said", 2, (short) 3),
                new NewTopic("placed", Map.of(0, List.of(1, 2)))));

        assertThat(created.numPartitions("unsaid").get()).isEqualTo(4);
        assertThat(created.numPartitions("said").get()).isEqualTo(2);
        assertThat(created.numPartitions("placed").get()).isEqualTo(1);
        try (var producer = cluster.producer()) {
            assertThat(producer.partitionsFor("automatic")).hasSize(4);
        }
        Config broker = config(new ConfigResource(ConfigResource.Type.BROKER, "2"));
        assertThat(broker.get("num.partitions").value()).isEqualTo("4");
    }

    @Test
    void shouldDescribeSettingsWithoutEffectBeforeAndAfterTheyAreSet() throws Exception {
        ConfigResource topic = create("declared", Map.of("segment.ms", "600000", "cleanup.policy", "delete"));
        assertThat(config(topic).get("segment.bytes").isDefault()).isTrue();

        set(topic, "segment.bytes", "52428800");

        assertThat(config(topic).entries())
                .filteredOn(entry -> !entry.isDefault())
                .map(entry -> entry.name() + "=" + entry.value())
                .containsExactlyInAnyOrder("segment.ms=600000", "segment.bytes=52428800", "cleanup.policy=delete");
    }

    private ConfigResource create(String name, Map<String, String> settings) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 3).configs(settings)))
                .all()
                .get();
        return new ConfigResource(ConfigResource.Type.TOPIC, name);
    }

    private void set(ConfigResource topic, String name, String value) throws Exception {
        AlterConfigOp edit = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(topic, List.of(edit))).all().get();
    }

    private Config config(ConfigResource resource) throws Exception {
        return Objects.requireNonNull(
                admin.describeConfigs(List.of(resource)).all().get().get(resource));
    }
}
