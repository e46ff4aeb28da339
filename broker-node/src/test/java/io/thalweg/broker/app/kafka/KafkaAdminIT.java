package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own admin client against three brokers. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaAdminIT {

    private KafkaCluster cluster;
    private Admin admin;

    @BeforeAll
    void start(@TempDir Path folder) {
        cluster = KafkaCluster.start(folder, 3);
        admin = cluster.admin();
        TestCluster.soon(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(3));
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldCreateATopicWithDefaultsAndTheSettingsThatStreamsSends() throws Exception {
        NewTopic wanted = topic("changelog")
                .configs(Map.of(
                        "cleanup.policy", "compact,delete",
                        "retention.ms", Long.toString(Long.MAX_VALUE),
                        "segment.bytes", "52428800",
                        "message.timestamp.type", "CreateTime"));

        var checked = admin.createTopics(List.of(wanted), new CreateTopicsOptions().validateOnly(true));
        assertThat(checked.replicationFactor("changelog").get()).isEqualTo(3);
        var created = admin.createTopics(List.of(wanted));

        Map<String, String> own = wanted.configs();
        assertThat(created.numPartitions("changelog").get()).isEqualTo(1);
        assertThat(own(created.config("changelog").get())).isEqualTo(own);
        assertThat(own(config("changelog"))).isEqualTo(own);
        assertThat(admin.describeTopics(List.of("changelog"))
                        .allTopicNames()
                        .get()
                        .values())
                .singleElement()
                .extracting(topic -> topic.topicId())
                .isEqualTo(created.topicId("changelog").get());
    }

    @Test
    void shouldAnswerEachTopicOfACreationByItself() throws Exception {
        create(topic("taken"));
        Map<NewTopic, Errors> refused = Map.of(
                topic("taken"),
                Errors.TOPIC_ALREADY_EXISTS,
                topic("__consumer_offsets"),
                Errors.INVALID_TOPIC_EXCEPTION,
                new NewTopic("none", 0, (short) 1),
                Errors.INVALID_PARTITIONS,
                new NewTopic("vast", Integer.MAX_VALUE, (short) 1),
                Errors.INVALID_PARTITIONS,
                new NewTopic("wide", 1, (short) 4),
                Errors.INVALID_REPLICATION_FACTOR,
                new NewTopic("nowhere", Map.of(0, List.of(1, 9))),
                Errors.INVALID_REPLICA_ASSIGNMENT,
                new NewTopic("holes", Map.of(1, List.of(1))),
                Errors.INVALID_REPLICA_ASSIGNMENT,
                topic("zipped").configs(Map.of("compression.type", "brotli")),
                Errors.INVALID_CONFIG,
                topic("typo").configs(Map.of("x".repeat(Short.MAX_VALUE), "1")),
                Errors.INVALID_CONFIG);
        List<NewTopic> all = new ArrayList<>(refused.keySet());
        all.add(topic("fine"));

        var answers = admin.createTopics(all).values();

        refused.forEach((topic, error) -> assertFails(answers.get(topic.name()), error, ""));
        Objects.requireNonNull(answers.get("fine")).get();
    }

    @Test
    void shouldPlaceReplicasWhereTheClientSays() throws Exception {
        create(new NewTopic("placed", Map.of(1, List.of(3, 1), 0, List.of(2, 3))));

        grow("placed", NewPartitions.increaseTo(3, List.of(List.of(1, 2)))).get();

        TestCluster.soon(
                () -> assertThat(replicas("placed")).containsExactly(List.of(2, 3), List.of(3, 1), List.of(1, 2)));
        assertFails(
                grow("placed", NewPartitions.increaseTo(5, List.of(List.of(1, 2)))),
                Errors.INVALID_REPLICA_ASSIGNMENT,
                "2 partitions are added");
    }

    @Test
    void shouldAddPartitionsToATopicWithKeysOnlyByAMultipleOrAWaiver() throws Exception {
        create(topic("keyed"));
        try (var producer = cluster.producer("compression.type", "zstd")) {
            producer.send(new ProducerRecord<>("keyed", "key", "value")).get();
        }

        grow("keyed", NewPartitions.increaseTo(2)).get();
        // A new producer knows both partitions, and the new one accepts its record once the fence is set.
        try (var producer = cluster.producer("compression.type", "zstd")) {
            producer.send(new ProducerRecord<>("keyed", 1, null, "value")).get();
        }
        assertFails(grow("keyed", NewPartitions.increaseTo(3)), Errors.INVALID_CONFIG, "key.order=none");

        var waiver = new AlterConfigOp(new ConfigEntry("key.order", "none"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "keyed"), List.of(waiver)))
                .all()
                .get();
        grow("keyed", NewPartitions.increaseTo(3)).get();
    }

    @Test
    void shouldOnlyAddPartitions() throws Exception {
        create(topic("grown"));
        admin.createPartitions(
                        Map.of("grown", NewPartitions.increaseTo(5)), new CreatePartitionsOptions().validateOnly(true))
                .all()
                .get();

        grow("grown", NewPartitions.increaseTo(2)).get();

        assertFails(grow("grown", NewPartitions.increaseTo(2)), Errors.INVALID_PARTITIONS, "already has 2");
        assertFails(grow("grown", NewPartitions.increaseTo(1)), Errors.INVALID_PARTITIONS, "cannot be removed");
        assertFails(grow("missing", NewPartitions.increaseTo(2)), Errors.UNKNOWN_TOPIC_OR_PARTITION, "missing");
    }

    @Test
    void shouldDeleteByNameAndByIdButNoSuccessorOfThatId() throws Exception {
        Uuid first = create(topic("again"));
        admin.deleteTopics(List.of("again")).all().get();
        Uuid second = create(topic("again"));

        assertFails(
                admin.deleteTopics(TopicCollection.ofTopicIds(List.of(first))).all(), Errors.UNKNOWN_TOPIC_ID, "");
        admin.deleteTopics(TopicCollection.ofTopicIds(List.of(second))).all().get();

        assertFails(admin.deleteTopics(List.of("again")).all(), Errors.UNKNOWN_TOPIC_OR_PARTITION, "again");
    }

    @Test
    void shouldSetDeleteAppendAndSubtract() throws Exception {
        create(topic("tuned").configs(Map.of("retention.bytes", "5000000")));
        ConfigResource tuned = resource("tuned");
        admin.incrementalAlterConfigs(
                        Map.of(tuned, List.of(op(OpType.SET, "durability", "os"))),
                        new AlterConfigsOptions().validateOnly(true))
                .all()
                .get();

        alter(
                        tuned,
                        op(OpType.SET, "min.cleanable.dirty.ratio", "0.01"),
                        op(OpType.DELETE, "retention.bytes", null),
                        op(OpType.DELETE, "segment.ms", null),
                        op(OpType.APPEND, "cleanup.policy", "compact"))
                .get();
        alter(tuned, op(OpType.SUBTRACT, "cleanup.policy", "delete")).get();

        Config config = config("tuned");
        assertThat(own(config)).isEqualTo(Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0.01"));
        assertThat(config.get("retention.ms").value()).isEqualTo("604800000");
        assertThat(config.get("retention.ms").type()).isEqualTo(ConfigEntry.ConfigType.LONG);
        assertThat(config.get("cleanup.policy").synonyms())
                .map(synonym -> synonym.name() + "=" + synonym.value())
                .containsExactly("cleanup.policy=compact", "log.cleanup.policy=delete");
        assertFails(alter(tuned, op(OpType.SET, "retention.mss", "1")), Errors.INVALID_CONFIG, "'retention.ms'");
    }

    @Test
    void shouldDescribeBrokersAndRefuseToSetAnythingOfThem() throws Exception {
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "2");

        Config config = config(broker);

        assertThat(config.get("node.id").value()).isEqualTo("2");
        assertThat(config.get("default.replication.factor").value()).isEqualTo("3");
        assertThat(config.get("log.retention.ms").isDefault()).isTrue();
        assertThat(admin.describeCluster().nodes().get())
                .map(Node::port)
                .containsExactlyInAnyOrder(cluster.port(1), cluster.port(2), cluster.port(3));
        alter(broker, op(OpType.DELETE, "leader.replication.throttled.rate", null))
                .get();
        assertFails(alter(broker, op(OpType.SET, "num.io.threads", "1")), Errors.INVALID_CONFIG, "configuration file");
        assertFails(alter(broker, op(OpType.SET, "log.retention.ms", "1")), Errors.INVALID_CONFIG, "--entity-default");
    }

    @Test
    void shouldListTheDefaultRateThatABrokerOverrides() throws Exception {
        String rate = "follower.replication.throttled.rate";
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "3");

        alter(new ConfigResource(ConfigResource.Type.BROKER, ""), op(OpType.SET, rate, "1000"))
                .get();
        alter(broker, op(OpType.SET, rate, "2000")).get();

        assertThat(config(broker).get(rate).synonyms())
                .map(synonym -> synonym.source() + "=" + synonym.value())
                .containsExactly("DYNAMIC_BROKER_CONFIG=2000", "DYNAMIC_DEFAULT_BROKER_CONFIG=1000");
    }

    @Test
    void shouldDeleteRecordsBelowAnOffsetAndTellTheSizeOfLogs() throws Exception {
        create(topic("trimmed"));
        create(topic("table").configs(Map.of("cleanup.policy", "compact")));
        TopicPartition partition = new TopicPartition("trimmed", 0);
        long last;
        try (var producer = cluster.producer()) {
            producer.send(new ProducerRecord<>("trimmed", "gone"));
            last = producer.send(new ProducerRecord<>("trimmed", "stays")).get().offset();
        }

        assertThat(trim(partition, last).get()).isEqualTo(last);

        try (var consumer = cluster.consumer()) {
            consumer.assign(List.of(partition));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .map(record -> record.value())
                    .containsExactly("stays");
        }
        assertThat(admin.describeLogDirs(List.of(1, 2, 3)).allDescriptions().get().values().stream()
                        .flatMap(dirs -> dirs.values().stream())
                        .map(dir -> dir.replicaInfos().get(partition)))
                .doesNotContainNull()
                .anyMatch(replica -> replica.size() > 0);
        assertThat(trim(partition, 0).get()).isEqualTo(last);
        assertFails(trim(partition, last + 100), Errors.OFFSET_OUT_OF_RANGE, "");
        assertFails(trim(new TopicPartition("table", 0), -1), Errors.POLICY_VIOLATION, "");
        assertThat(trim(partition, -1).get()).isGreaterThan(last);
    }

    @Test
    void shouldMoveAPartition() throws Exception {
        create(new NewTopic("moved", Map.of(0, List.of(1, 2))));
        TopicPartition partition = new TopicPartition("moved", 0);
        assertFails(move(partition, List.of(1, 9), true), Errors.INVALID_REPLICA_ASSIGNMENT, "no broker 9");
        assertFails(move(partition, List.of(1, 2, 3), false), Errors.INVALID_REPLICATION_FACTOR, "2 replicas");
        assertFails(
                admin.alterPartitionReassignments(Map.of(partition, Optional.empty()))
                        .all(),
                Errors.NO_REASSIGNMENT_IN_PROGRESS,
                "");

        move(partition, List.of(1, 3), false).get();

        TestCluster.soon(() -> assertThat(replicas("moved")).containsExactly(List.of(1, 3)));
        assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
        assertThat(admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                        .partitions()
                        .get()
                        .values())
                .map(problem -> problem.map(Errors::forException))
                .containsExactly(Optional.of(Errors.ELECTION_NOT_NEEDED));
    }

    @Test
    void shouldAnswerEveryVersionThatItAdvertises() throws Exception {
        // Its leader has the log for certain when the creation returns.
        create(new NewTopic("versions", Map.of(0, List.of(1, 2, 3))).configs(Map.of("retention.bytes", "5000000")));
        try (RawKafka raw = cluster.raw(1)) {
            new AdminVersions(raw).askAll("versions");
        }

        // The last of them was AlterConfigs, which no client of Kafka 4 sends.
        assertThat(own(config("versions"))).isEqualTo(Map.of("retention.ms", "3600000"));
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, Optional.empty(), Optional.empty());
    }

    private Uuid create(NewTopic topic) throws Exception {
        return admin.createTopics(List.of(topic)).topicId(topic.name()).get();
    }

    private KafkaFuture<Void> grow(String topic, NewPartitions partitions) {
        return admin.createPartitions(Map.of(topic, partitions)).all();
    }

    private KafkaFuture<Long> trim(TopicPartition partition, long offset) {
        var answers = admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)));
        return answers.lowWatermarks().values().iterator().next().thenApply(deleted -> deleted.lowWatermark());
    }

    private KafkaFuture<Void> move(TopicPartition partition, List<Integer> replicas, boolean anyNumber) {
        return admin.alterPartitionReassignments(
                        Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))),
                        new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(anyNumber))
                .all();
    }

    private List<List<Integer>> replicas(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().values().stream()
                .flatMap(described -> described.partitions().stream())
                .map(partition -> partition.replicas().stream().map(Node::id).toList())
                .toList();
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static AlterConfigOp op(OpType type, String name, @Nullable String value) {
        return new AlterConfigOp(new ConfigEntry(name, value), type);
    }

    private KafkaFuture<Void> alter(ConfigResource resource, AlterConfigOp... ops) {
        return admin.incrementalAlterConfigs(Map.of(resource, List.of(ops))).all();
    }

    private Config config(String topic) throws Exception {
        return config(resource(topic));
    }

    private Config config(ConfigResource resource) throws Exception {
        var described = admin.describeConfigs(List.of(resource), new DescribeConfigsOptions().includeSynonyms(true));
        return Objects.requireNonNull(described.all().get().get(resource));
    }

    private static Map<String, String> own(Config config) {
        return config.entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
    }

    private static void assertFails(@Nullable KafkaFuture<?> answer, Errors error, String words) {
        assertThatThrownBy(Objects.requireNonNull(answer)::get)
                .cause()
                .isExactlyInstanceOf(error.exception().getClass())
                .hasMessageContaining(words);
    }
}
