package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterGroupSettingsRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas by client id and settings of groups, on a cluster without logins. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class KafkaClientSettingsIT {
    private static final String BROKER_TIMEOUT = "kafka.consumer.session.timeout";
    private static final String TIMEOUT = "consumer.session.timeout.ms";
    private static final String INTERVAL = "consumer.heartbeat.interval.ms";

    private final KafkaCluster cluster;
    private final Admin admin;

    KafkaClientSettingsIT(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 1, id -> Map.of(BROKER_TIMEOUT, "5m"));
        cluster.createTopic("events", 1, Map.of("max.message.bytes", "4MiB"));
        admin = cluster.admin();
    }

    @AfterAll
    void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldDescribeQuotasByTheirEntities() throws Exception {
        var client = new ClientQuotaEntity(Map.of("client-id", "web"));
        var pair = new ClientQuotaEntity(Map.of("client-id", "web", "user", "ann"));
        var fallback = new ClientQuotaEntity(Collections.singletonMap("client-id", null));
        for (var entity : List.of(client, pair, fallback)) {
            setRate(entity, 1e12);
        }
        var web = List.of(ClientQuotaFilterComponent.ofEntity("client-id", "web"));

        assertThat(entities(ClientQuotaFilter.containsOnly(web))).containsOnly(client);
        assertThat(entities(ClientQuotaFilter.contains(web))).containsOnly(client, pair);
        assertThat(entities(
                        ClientQuotaFilter.contains(List.of(ClientQuotaFilterComponent.ofDefaultEntity("client-id")))))
                .containsOnly(fallback);
        assertThat(admin.describeUserScramCredentials().all().get()).isEmpty();
        setRate(pair, null);
        assertThat(entities(ClientQuotaFilter.contains(web))).containsOnly(client);
    }

    /** The broker parses the larger request as it arrives. */
    @ParameterizedTest
    @ValueSource(ints = {100_000, 3_000_000})
    void shouldThrottleAClientId(int bytes) throws Exception {
        String id = "slow-" + bytes;
        setRate(new ClientQuotaEntity(Map.of("client-id", id)), 100.0);

        try (var producer = cluster.producer("client.id", id, "max.request.size", "4000000")) {
            producer.send(new ProducerRecord<>("events", "x".repeat(bytes))).get();

            assertThat(producer.metrics().values())
                    .filteredOn(metric -> metric.metricName().name().equals("produce-throttle-time-max"))
                    .anyMatch(metric -> (double) metric.metricValue() > bytes);
        }
    }

    @Test
    void shouldApplyTheTimeoutAndIntervalOfAGroup() throws Exception {
        configure("quick", Map.of(TIMEOUT, "3000", INTERVAL, "150", "share.assignor.offload.enable", "true"));
        admin.listConsumerGroupOffsets("quick").all().get();

        try (RawKafka raw = cluster.raw(1)) {
            assertThat(raw.ask(join("quick"), 1, ConsumerGroupHeartbeatResponseData.class)
                            .heartbeatIntervalMs())
                    .isEqualTo(150);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> admin.describeConsumerGroups(List.of("quick")).all().get().values().stream()
                            .allMatch(group -> group.members().isEmpty()));
        }
        assertThat(timeout("quick").value()).isEqualTo("3000");
        assertThat(timeout("quick").source()).isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);
        assertThat(admin.listConfigResources().all().get()).contains(group("quick"));
    }

    @Test
    void shouldKeepTheIntervalBelowTheSessionTimeoutOfTheBroker(@TempDir Path directory) {
        try (var own = KafkaCluster.start(directory, 1, id -> Map.of(BROKER_TIMEOUT, "1m"))) {
            setInterval(own, "50000");
            assertInterval(own, 50_000);

            own.brokers().stop(1);
            own.brokers().set(1, Map.of(BROKER_TIMEOUT, "30s", "listener.kafka.bind", "127.0.0.1:" + own.port(1)));
            own.brokers().startAgain(1);

            assertInterval(own, 10_000);
            assertThatThrownBy(() -> setInterval(own, "30000"))
                    .hasMessageContaining("must be below " + TIMEOUT + " (30000)");
        }
    }

    private static void setInterval(KafkaCluster target, String millis) {
        AdminServiceGrpc.newBlockingStub(target.brokers().channel(1))
                .alterGroupSettings(AlterGroupSettingsRequest.newBuilder()
                        .setGroup("calm")
                        .putSet(INTERVAL, millis)
                        .build());
    }

    private static void assertInterval(KafkaCluster target, int millis) {
        TestCluster.soon(() -> {
            try (Admin client = target.admin();
                    RawKafka raw = target.raw(1)) {
                // Waits for the coordinator.
                client.listConsumerGroupOffsets("calm").all().get();
                assertThat(raw.ask(join("calm"), 1, ConsumerGroupHeartbeatResponseData.class)
                                .heartbeatIntervalMs())
                        .isEqualTo(millis);
            }
        });
    }

    private static ConsumerGroupHeartbeatRequestData join(String group) {
        return new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(60_000)
                .setSubscribedTopicNames(List.of("events"))
                .setTopicPartitions(List.of());
    }

    @ParameterizedTest
    @ValueSource(strings = {INTERVAL, "consumer.typo", "share.isolation.level", "streams.session.timeout.ms"})
    void shouldChangeNothingIfOneSettingIsInvalid(String name) throws Exception {
        assertThatThrownBy(() -> configure("kept", Map.of(TIMEOUT, "9000", name, "9000")))
                .hasCauseInstanceOf(InvalidConfigurationException.class);

        assertThat(timeout("kept").value()).isEqualTo("300000");
    }

    private void setRate(ClientQuotaEntity entity, @Nullable Double rate) throws Exception {
        var operation = new ClientQuotaAlteration.Op("producer_byte_rate", rate);
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(entity, List.of(operation))))
                .all()
                .get();
    }

    private Set<ClientQuotaEntity> entities(ClientQuotaFilter filter) throws Exception {
        return admin.describeClientQuotas(filter).entities().get().keySet();
    }

    private void configure(String name, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> edits = new ArrayList<>();
        settings.forEach(
                (key, value) -> edits.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        admin.incrementalAlterConfigs(Map.of(group(name), edits)).all().get();
    }

    private ConfigEntry timeout(String name) throws Exception {
        Config config = admin.describeConfigs(List.of(group(name))).all().get().get(group(name));
        return Objects.requireNonNull(config).get(TIMEOUT);
    }

    private static ConfigResource group(String name) {
        return new ConfigResource(ConfigResource.Type.GROUP, name);
    }
}
