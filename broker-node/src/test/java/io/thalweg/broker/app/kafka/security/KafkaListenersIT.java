package io.thalweg.broker.app.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.app.kafka.KafkaCluster;
import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DescribeClusterRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two brokers with several Kafka listeners. Only broker 1 has the listener {@code partial}. */
final class KafkaListenersIT {
    private static final String TOPIC = "orders";

    private static KafkaCluster cluster;
    private static TestCertificates externalFiles;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        TestCertificates files = new TestCertificates(directory.resolve("tls"))
                .write(TestCertificates.OURS.issue(TestCertificates.BROKER), TestCertificates.OURS);
        externalFiles = new TestCertificates(directory.resolve("external"));
        issueExternalCertificate(Duration.ofDays(100));
        Map<String, String> shared = new HashMap<>();
        shared.put("tls.certificate", files.certificate().toString());
        shared.put("tls.key", files.key().toString());
        shared.put("tls.ca", files.authorities().toString());
        shared.put("tls.mode", "optional");
        shared.put(
                "admin.secret.file",
                Files.writeString(directory.resolve("secret"), TestUsers.ADMIN_SECRET)
                        .toString());
        addListener(shared, "internal", "localhost:0", "PLAINTEXT");
        addListener(shared, "external", "localhost:0", "SASL_SSL");
        addListener(shared, "same", "localhost:1", "SASL_PLAINTEXT");
        shared.put(
                "listener.kafka.external.tls.certificate",
                externalFiles.certificate().toString());
        shared.put("listener.kafka.external.tls.key", externalFiles.key().toString());
        Map<String, String> first = new HashMap<>(shared);
        addListener(first, "partial", "localhost:0", "PLAINTEXT");
        first.put("listener.kafka.partial.connections", "1");
        cluster = KafkaCluster.start(directory, 2, id -> id == 1 ? first : shared);
        cluster.createTopic(TOPIC, 2, Map.of());
    }

    private static void issueExternalCertificate(Duration life) throws IOException {
        externalFiles.write(TestCertificates.OTHERS.issue(
                CertificateRequest.broker(List.of("localhost")).validFor(life)));
    }

    private static void addListener(Map<String, String> settings, String name, String advertised, String protocol) {
        settings.put("listener.kafka." + name + ".bind", "127.0.0.1:0");
        settings.put("listener.kafka." + name + ".advertised", advertised);
        settings.put("listener.kafka." + name + ".security.protocol", protocol);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static int port(int broker, String listener) {
        return cluster.brokers().node(broker).ports().kafka(listener);
    }

    private static MetadataResponseData metadata(RawKafka raw) {
        var topic = new MetadataRequestData.MetadataRequestTopic().setName(TOPIC);
        return raw.ask(new MetadataRequestData().setTopics(List.of(topic)), 12, MetadataResponseData.class);
    }

    @Test
    void shouldServeClientsOfTwoNetworksAtOnce() throws Exception {
        String[] external = SecuredKafka.with(
                SecuredKafka.plain("admin", TestUsers.ADMIN_SECRET),
                "bootstrap.servers",
                "localhost:" + port(1, "kafka.external"),
                "ssl.truststore.certificates",
                TestCertificates.OTHERS.certificatePem());
        List<String> values = new ArrayList<>();
        try (var producer = cluster.producer(external);
                var consumer = cluster.consumer(
                        "bootstrap.servers",
                        "localhost:" + port(2, "kafka.internal"),
                        "group.id",
                        "g",
                        "group.protocol",
                        "consumer")) {
            consumer.subscribe(List.of(TOPIC));
            producer.send(new ProducerRecord<>(TOPIC, 0, "k", "a")).get();
            producer.send(new ProducerRecord<>(TOPIC, 1, "k", "b")).get();

            TestCluster.soon(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                assertThat(values).containsExactlyInAnyOrder("a", "b");
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"kafka, 127.0.0.1", "kafka.internal, localhost"})
    void shouldNameBrokersAndCoordinatorsByTheListenerOfTheConnection(String listener, String host) {
        List<String> expected = List.of(host + port(1, listener), host + port(2, listener));
        try (var raw = new RawKafka(port(1, listener))) {
            var described = raw.ask(new DescribeClusterRequestData(), 1, DescribeClusterResponseData.class);

            assertThat(metadata(raw).brokers().stream().map(node -> node.host() + node.port()))
                    .isEqualTo(expected);
            assertThat(described.brokers().stream().map(node -> node.host() + node.port()))
                    .isEqualTo(expected);
            for (byte type = 0; type <= 1; type++) {
                var request = new FindCoordinatorRequestData().setKey("g").setKeyType(type);
                TestCluster.soon(() -> {
                    var found = raw.ask(request, 3, FindCoordinatorResponseData.class);
                    assertThat(found.host() + found.port()).isIn(expected);
                });
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"kafka", "kafka.internal"})
    void shouldHintAtTheLeaderByTheListenerOfTheConnection(String listener) {
        MetadataResponseData.MetadataResponseTopic topic;
        try (var raw = cluster.raw(1)) {
            topic = metadata(raw).topics().find(TOPIC);
        }
        int leader = topic.partitions().get(0).leaderId();
        var produce = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        produce.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setRecords(MemoryRecords.withRecords(
                                        Compression.NONE, new SimpleRecord(1L, new byte[1]))))));
        var fetch = new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopicId(topic.topicId())
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()))));
        var shareTopic = new ShareFetchRequestData.FetchTopic().setTopicId(topic.topicId());
        shareTopic.partitions().add(new ShareFetchRequestData.FetchPartition());
        var share = new ShareFetchRequestData()
                .setGroupId("jobs")
                .setMemberId(Uuid.randomUuid().toString())
                .setMaxRecords(1)
                .setBatchSize(1);
        share.topics().add(shareTopic);

        try (var raw = new RawKafka(port(3 - leader, listener))) {
            var produced = raw.ask(produce, 11, ProduceResponseData.class).nodeEndpoints();
            var fetched = raw.ask(fetch, 16, FetchResponseData.class).nodeEndpoints();
            var shared = raw.ask(share, 1, ShareFetchResponseData.class).nodeEndpoints();

            assertThat(produced.find(leader).port()).isEqualTo(port(leader, listener));
            assertThat(fetched.find(leader).port()).isEqualTo(port(leader, listener));
            assertThat(shared.find(leader).port()).isEqualTo(port(leader, listener));
        }
    }

    @Test
    void shouldHideABrokerWithoutTheListenerAndLimitConnections() {
        try (var raw = new RawKafka(port(1, "kafka.partial"))) {
            MetadataResponseData response = metadata(raw);

            assertThat(response.brokers().stream().map(node -> node.nodeId())).containsExactly(1);
            assertThat(response.topics().find(TOPIC).partitions())
                    .allMatch(partition -> partition.offlineReplicas().equals(List.of(2)))
                    .map(partition -> Errors.forCode(partition.errorCode()))
                    .containsExactlyInAnyOrder(Errors.NONE, Errors.LISTENER_NOT_FOUND);
            try (var second = new RawKafka(port(1, "kafka.partial"))) {
                assertThat(second.awaitEnd()).isEmpty();
            }
        }
    }

    @Test
    void shouldWarnAboutListenersThatDoNotMatch() {
        var health = AdminServiceGrpc.newBlockingStub(cluster.brokers().channel(1))
                .describeCluster(
                        DescribeClusterRequest.newBuilder().setCheckHealth(true).build());

        assertThat(health.getWarningsList())
                .filteredOn(warning -> warning.contains("listener.kafka"))
                .satisfiesExactly(
                        warning -> assertThat(warning).startsWith("broker 2 lacks listener.kafka.partial"),
                        warning -> assertThat(warning).startsWith("brokers 1 and 2 both advertise localhost:1"));
    }

    @Test
    void shouldRequireTheProtocolOfTheListenerOnAnOpenCluster() {
        try (var withoutTls = new RawKafka(port(1, "kafka.external"));
                var withoutSasl = new RawKafka(port(1, "kafka.same"))) {
            withoutTls.send(new MetadataRequestData(), 12);
            MetadataResponseData response = metadata(withoutSasl);

            assertThat(withoutTls.awaitEnd()).isEmpty();
            assertThat(response.topics().find(TOPIC).errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
            assertThat(response.brokers().stream().map(node -> node.port())).containsExactly(1);
        }
    }

    @Test
    void shouldReloadTheCertificateOfAListener() throws IOException {
        issueExternalCertificate(Duration.ofDays(300));

        TestCluster.soon(() -> assertThat(cluster.metric(
                        1, "thalweg_certificate_expires_seconds", "listener.kafka.external.tls.certificate"))
                .isGreaterThan((double) Duration.ofDays(200).toSeconds()));
    }
}
