package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.KafkaBroker;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.compatibility.rig.Tool;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.Patience;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Procedures of Kafka's operators, with Kafka's command-line tools. */
@ExtendWith(SharedCluster.class)
@ReleaseOnly("starts a JVM for each call; KafkaRunbooksIT tests the same APIs")
final class RunbooksIT {
    private final Cluster cluster;

    RunbooksIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldThrottleAReassignmentAcrossACrashAndRemoveTheThrottle() {
        Tool.TOPICS
                .on(cluster, "--create --topic throttled --replica-assignment 1:2")
                .run();
        cluster.write(Collections.nCopies(16, ProducerRecord.of("throttled", "key", "x".repeat(500_000))));
        Path plan = Scratch.write("throttled.json", """
                {"version": 1, "partitions": [{"topic": "throttled", "partition": 0, "replicas": [2, 3]}]}
                """);

        reassign(plan, "--execute --throttle 1000 --replica-alter-log-dirs-throttle 1000");
        cluster.kill(1);
        cluster.heal();
        assertThat(reassign(plan, "--verify")).contains("still in progress");
        assertThat(configs("--entity-type brokers --describe")).contains("replication.throttled.rate=1000");

        reassign(plan, "--execute --additional --throttle 4000000");
        Patience.await(
                "the end of the move",
                Running.LIMIT,
                () -> reassign(plan, "--verify").contains("Clearing topic-level throttles"));

        assertThat(configs("--entity-type brokers --describe")).doesNotContain("throttled", "log.dirs");
        assertThat(configs("--topic throttled --describe")).doesNotContain("throttled.replicas");
        assertThat(cluster.values("throttled")).hasSize(16);
    }

    @Test
    void shouldDescribeTheQuorumAndTheFeatures() {
        assertThat(Tool.METADATA_QUORUM.on(cluster, "describe --status").run())
                .containsPattern("LeaderId:\\s+[123]")
                .contains("CONTROLLER://");
        assertThat(Tool.rows(Tool.METADATA_QUORUM
                        .on(cluster, "describe --replication --human-readable")
                        .run()))
                .map(row -> row.substring(row.lastIndexOf(' ') + 1))
                .containsExactly("Status", "Leader", "Follower", "Follower");
        assertThat(Tool.FEATURES.on(cluster, "describe").run())
                .containsPattern("metadata.version.*FinalizedVersionLevel: 4.2-IV1");
    }

    @Test
    void shouldFindNoHangingTransactionAndAbortAnOpenOne() throws Exception {
        Tool.TOPICS
                .on(cluster, "--create --topic unfinished --replica-assignment 2:1:3")
                .run();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                cluster.bootstrap(),
                "transactional.id",
                "unfinished",
                "transaction.timeout.ms",
                900_000);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            long offset = producer.send(new org.apache.kafka.clients.producer.ProducerRecord<>("unfinished", "value"))
                    .get()
                    .offset();

            assertThat(Tool.TRANSACTIONS
                            .on(cluster, "find-hanging --broker-id 1 --max-transaction-timeout 0")
                            .run())
                    .contains("ProducerId")
                    .doesNotContain("unfinished");
            Tool.TRANSACTIONS
                    .on(cluster, "abort --topic unfinished --partition 0 --start-offset " + offset)
                    .run();

            assertThat(Tool.TRANSACTIONS
                            .on(cluster, "describe --transactional-id unfinished")
                            .run())
                    .contains("Abort");
        }
    }

    @Test
    void shouldSetAndRemoveTheQuotaOfAClientId() {
        configs("--client importer --alter --add-config producer_byte_rate=1024,consumer_byte_rate=2048");
        configs("--client importer --alter --delete-config consumer_byte_rate");

        assertThat(configs("--entity-type clients --describe"))
                .contains("client-id 'importer'", "producer_byte_rate=1024")
                .doesNotContain("consumer_byte_rate");
    }

    @Test
    void shouldChangeALogLevel() {
        configs("--broker-logger 2 --alter --add-config kafka.log.LogCleaner=DEBUG,root=INFO");

        assertThat(configs("--broker-logger 2 --describe")).contains("io.thalweg.broker.runtime.cleaner=DEBUG");

        configs("--broker-logger 2 --alter --delete-config kafka.log.LogCleaner");
    }

    @Test
    void shouldAcceptAllSettingsOfATopicOfKafkaOnBothPorts() throws Exception {
        Map<String, String> exported;
        try (KafkaBroker kafka = new KafkaBroker()) {
            Tool.TOPICS.on(kafka.bootstrap(), "--create --topic exported").run();
            exported = export(kafka.bootstrap());
        }

        // kafka-topics cannot pass an empty value.
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()))) {
            var topic = new org.apache.kafka.clients.admin.NewTopic("exported", 1, (short) 3);
            admin.createTopics(List.of(topic.configs(exported))).all().get();
        }
        cluster.admin()
                .createTopic(new NewTopic("exported-native", 1, 3, exported))
                .join();

        assertThat(exported).containsEntry("message.timestamp.after.max.ms", "3600000");
        assertThat(export(cluster.bootstrap())).containsAllEntriesOf(exported);
    }

    private static Map<String, String> export(String bootstrap) {
        return Pattern.compile("(?m)^\\s+([a-z0-9.]+)=(\\S*) sensitive")
                .matcher(Tool.CONFIGS
                        .on(bootstrap, "--topic exported --describe --all")
                        .run())
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    }

    private String configs(String arguments) {
        return Tool.CONFIGS.on(cluster, arguments).run();
    }

    private String reassign(Path plan, String arguments) {
        return Tool.REASSIGN_PARTITIONS
                .on(cluster, arguments)
                .with("--reassignment-json-file", plan)
                .run();
    }
}
