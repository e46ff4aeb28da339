package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.ChangeVotersRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeProducersOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The requests of Kafka's operator tools. {@code RunbooksIT} runs the tools themselves. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaRunbooksIT {
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    private static final ConfigResource LOGGERS = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");

    private KafkaCluster cluster;
    private Admin admin;

    /** Broker 3 does not vote. */
    @BeforeAll
    void start(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 3);
        admin = cluster.admin();
        TestCluster.soon(() -> assertThat(admin.describeCluster().nodes().get()).hasSize(3));
        AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .changeVoters(
                        ChangeVotersRequest.newBuilder().setRemoveBroker(3).build());
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldHoldBackAListedReplicaUntilTheRateIsRemoved() throws Exception {
        var slow = new TopicPartition("moved", 0);
        var free = new TopicPartition("moved", 1);
        create(new NewTopic("moved", Map.of(0, List.of(1), 1, List.of(1))));
        try (var producer = cluster.producer()) {
            for (int i = 0; i < 24; i++) {
                producer.send(new ProducerRecord<>("moved", i < 8 ? 0 : 1, "", "x".repeat(500_000)))
                        .get();
            }
        }
        alter(new ConfigResource(ConfigResource.Type.TOPIC, "moved"), OpType.APPEND, ThrottledReplicas.LEADERS, "0:1");
        alter(BROKER, OpType.SET, BrokerRates.LEADER, "1");
        assertThat(config(BROKER).get(BrokerRates.LEADER).source())
                .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG);

        for (TopicPartition partition : List.of(slow, free)) {
            admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2)))))
                    .all()
                    .get();
        }

        TestCluster.soon(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .containsOnlyKeys(slow));
        alter(BROKER, OpType.DELETE, BrokerRates.LEADER, "");
        TestCluster.soon(() -> assertThat(
                        admin.listPartitionReassignments().reassignments().get())
                .isEmpty());
        assertThat(config(BROKER).get(BrokerRates.LEADER)).isNull();
    }

    @Test
    void shouldStoreNoRateThatIsInvalidOrOnlyValidated() throws Exception {
        var edit = new AlterConfigOp(new ConfigEntry(BrokerRates.FOLLOWER, "5"), OpType.SET);
        admin.incrementalAlterConfigs(Map.of(BROKER, List.of(edit)), new AlterConfigsOptions().validateOnly(true))
                .all()
                .get();

        assertRejected(BROKER, BrokerRates.FOLLOWER, "fast", "bytes per second");
        assertRejected(BROKER, BrokerRates.FOLLOWER, "-1", "at least 0");
        assertThat(config(BROKER).get(BrokerRates.FOLLOWER)).isNull();
    }

    @Test
    void shouldDescribeVotersAndObservers() {
        TestCluster.soon(() -> {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();

            assertThat(quorum.leaderId()).isIn(1, 2);
            assertThat(quorum.leaderEpoch()).isPositive();
            assertThat(quorum.nodes()).containsOnlyKeys(1, 2);
            assertThat(quorum.voters())
                    .map(QuorumInfo.ReplicaState::logEndOffset)
                    .containsOnly(quorum.highWatermark());
            assertThat(quorum.observers())
                    .map(QuorumInfo.ReplicaState::replicaId)
                    .containsExactly(3);
            assertThat(quorum.observers().get(0).logEndOffset()).isEqualTo(quorum.highWatermark());
        });
    }

    @Test
    void shouldShowAnOpenTransactionOnEveryReplicaUntilItIsAborted() throws Exception {
        var partition = new TopicPartition("open", 0);
        create(new NewTopic("open", Map.of(0, List.of(2, 1))));
        try (var producer = cluster.producer("transactional.id", "stuck")) {
            producer.initTransactions();
            producer.beginTransaction();
            long offset =
                    producer.send(new ProducerRecord<>("open", "value")).get().offset();

            TestCluster.soon(() -> assertThat(openOn(1, partition))
                    .map(state -> state.currentTransactionStartOffset().orElseThrow())
                    .containsExactly(offset));
            assertThatThrownBy(() -> openOn(3, partition)).hasMessageContaining("NotLeaderOrFollower");

            ProducerState open = openOn(2, partition).get(0);
            admin.abortTransaction(
                            new AbortTransactionSpec(partition, open.producerId(), (short) open.producerEpoch(), 0))
                    .all()
                    .get();
            TestCluster.soon(() -> assertThat(openOn(1, partition)).isEmpty());
        }
    }

    @Test
    void shouldChangeAndRestoreALogLevel() throws Exception {
        Logger logger = LoggerFactory.getLogger("io.thalweg.broker.runtime.cleaner.Cleaner");
        String before = config(LOGGERS).get(logger.getName()).value();

        alter(LOGGERS, OpType.SET, "kafka.log.LogCleaner", "TRACE");
        assertThat(logger.isTraceEnabled()).isTrue();
        assertThat(config(LOGGERS).get("kafka.log.LogCleaner").value()).isEqualTo("TRACE");

        alter(LOGGERS, OpType.DELETE, "kafka.log.LogCleaner", "");
        assertThat(config(LOGGERS).get(logger.getName()).value()).isEqualTo(before);
        assertRejected(LOGGERS, "root", "LOUD", "Unknown log level");
        assertRejected(LOGGERS, "absent", "INFO", "does not exist");
    }

    @Test
    void shouldProtectTheAuditLogAndCredentials() throws Exception {
        String before = config(LOGGERS).get("thalweg.audit").value();
        assertRejected(LOGGERS, "thalweg.audit", "OFF", "audit events");
        assertRejected(LOGGERS, "io.grpc.netty", "DEBUG", "credentials");

        alter(LOGGERS, OpType.SET, "thalweg", "OFF");
        assertThat(config(LOGGERS).get("thalweg.audit").value()).isEqualTo(before);
        alter(LOGGERS, OpType.DELETE, "thalweg", "");
    }

    @Test
    void shouldReportAVersionInBothWays() throws Exception {
        assertThat(config(BROKER).get("inter.broker.protocol.version").value()).isEqualTo("4.2-IV1");
        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .containsKeys("metadata.version", "group.version");
    }

    @Test
    void shouldAcceptKafkasDefaultTimestampLimit() throws Exception {
        String name = "message.timestamp.after.max.ms";

        create(new NewTopic("exported", 1, (short) 1).configs(Map.of(name, "3600000")));

        assertThat(config(new ConfigResource(ConfigResource.Type.TOPIC, "exported"))
                        .get(name)
                        .value())
                .isEqualTo("3600000");
    }

    private void create(NewTopic topic) throws Exception {
        admin.createTopics(List.of(topic)).all().get();
    }

    private List<ProducerState> openOn(int broker, TopicPartition partition) throws Exception {
        var described = admin.describeProducers(List.of(partition), new DescribeProducersOptions().brokerId(broker));
        return described.partitionResult(partition).get().activeProducers().stream()
                .filter(state -> state.currentTransactionStartOffset().isPresent())
                .toList();
    }

    private void alter(ConfigResource resource, OpType type, String name, String value) throws Exception {
        var edit = new AlterConfigOp(new ConfigEntry(name, value), type);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(edit))).all().get();
    }

    private void assertRejected(ConfigResource resource, String name, String value, String why) {
        assertThatThrownBy(() -> alter(resource, OpType.SET, name, value))
                .hasMessageContainingAll("InvalidConfiguration", why);
    }

    private Config config(ConfigResource resource) throws Exception {
        return Objects.requireNonNull(
                admin.describeConfigs(List.of(resource)).all().get().get(resource));
    }
}
