package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpServer;
import io.thalweg.broker.app.kafka.OldWire;
import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.harness.MetricsTable;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupLag;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.InitProducerRequest;
import io.thalweg.proto.v1.JoinGroup;
import io.thalweg.proto.v1.LeaveGroup;
import io.thalweg.proto.v1.ListQueuesRequest;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberHeartbeat;
import io.thalweg.proto.v1.MemberStall;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.PartitionLag;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.ResetOffsetsRequest;
import io.thalweg.proto.v1.ResetQueueRequest;
import io.thalweg.proto.v1.RetriedRecord;
import io.thalweg.proto.v1.StatisticsServiceGrpc;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What three real brokers show of themselves. Partition n of {@code orders} has n + 2 records, of which the group
 * {@code billing} has read one.
 */
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MonitoringIT {

    private static final String BILLING = "thalweg_group_lag_records{group=\"billing\",topic=\"orders\"}";
    private static final DescribeLagRequest ALL =
            DescribeLagRequest.newBuilder().setPartitions(true).build();

    private final List<Integer> running = new ArrayList<>(List.of(1, 2, 3));
    private final HttpServer emptyProvider = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final TestCluster cluster;

    MonitoringIT(@TempDir Path folder) throws IOException {
        emptyProvider.start();
        cluster = TestCluster.unstarted(folder, 3);
        Map<String, String> security = security(folder);
        security.put("listener.rest.bind", "127.0.0.1:0");
        security.put("listener.kafka.bind", "127.0.0.1:0");
        running.forEach(id -> cluster.set(id, security));
        Map<String, String> third = new HashMap<>(security);
        third.put("metrics.deprecated", "false");
        third.put("broker.rack", "c");
        cluster.set(3, third);
        cluster.startAllAgain();
    }

    /** Some metrics exist only with TLS or an issuer. */
    private Map<String, String> security(Path folder) throws IOException {
        LocalAuthority authority = LocalAuthority.create("tests");
        Path certificate = folder.resolve("broker.crt");
        Path key = folder.resolve("broker.key");
        authority.issue(CertificateRequest.broker(List.of("127.0.0.1"))).write(certificate, key);
        Path authorities = Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        Path keys = Files.writeString(folder.resolve("keys"), TestIssuer.FIRST.keySet());
        var settings = new HashMap<>(Map.of(
                "tls.mode",
                "optional",
                "tls.certificate",
                certificate.toString(),
                "tls.key",
                key.toString(),
                "tls.authorities",
                authorities.toString(),
                "sso.issuer",
                "http://127.0.0.1:" + emptyProvider.getAddress().getPort(),
                "sso.client.id",
                "console",
                "oidc.issuer",
                TestIssuer.ISSUER,
                "oidc.audience",
                "thalweg",
                "oidc.keys",
                keys.toString()));
        settings.put("oidc.ci.issuer", settings.get("sso.issuer") + "/ci");
        settings.put("oidc.ci.audience", "thalweg");
        settings.put(
                "admin.secret.file",
                Files.writeString(folder.resolve("secret"), "s".repeat(32)).toString());
        return settings;
    }

    @BeforeAll
    void writeAndRead() {
        ByteString orders = client(1).createTopic("orders", 3, 3).getTopicId();
        cluster.awaitServed("orders");
        var reset = ResetOffsetsRequest.newBuilder().setGroup("billing");
        for (int partition = 0; partition < 3; partition++) {
            String[] values = Collections.nCopies(partition + 2, "order").toArray(String[]::new);
            long first = client(leader("orders", partition))
                    .produce("orders", partition, values)
                    .getBaseOffset();
            reset.addOffsets(OffsetCommit.newBuilder()
                    .setTopicId(orders)
                    .setPartition(partition)
                    .setOffset(first + 1));
        }
        RawClient reader = client(leader("orders", 2));
        assertThat(reader.values("orders", 2, 0)).hasSize(4);
        assertThatThrownBy(() -> reader.produce("missing", 0, "order")).hasMessageContaining("NOT_FOUND");
        reset(reset.build());
        soon(() -> assertThat(sum(BILLING)).isEqualTo(6));
        createQueueWithoutWorkers("packing");
    }

    private void createQueueWithoutWorkers(String group) {
        var reset = ResetQueueRequest.newBuilder().setGroup(group);
        for (int partition = 0; partition < 3; partition++) {
            reset.addOffsetsBuilder().setTopic("orders").setPartition(partition).setOffset(2);
        }
        soon(() -> QueueAdminServiceGrpc.newBlockingStub(cluster.channel(1)).resetQueue(reset.build()));
    }

    @AfterAll
    void stop() {
        cluster.close();
        emptyProvider.stop(0);
    }

    @Test
    void shouldShowTheBacklogOfAQueueWithoutWorkersOnceInTheCluster() {
        String labels = "{group=\"packing\",topic=\"orders\"}";
        soon(() -> assertThat(sum("thalweg_queue_backlog_records" + labels)).isEqualTo(3));
        soon(() -> assertThat(sum("thalweg_queue_oldest_due_seconds" + labels)).isPositive());
        for (int id : running) {
            assertThat(QueueAdminServiceGrpc.newBlockingStub(cluster.channel(id))
                            .listQueues(ListQueuesRequest.getDefaultInstance())
                            .getQueuesList())
                    .extracting(queue -> queue.getFigures().getBacklog())
                    .containsExactly(3L);
        }
    }

    @Test
    void shouldShowLagAndTrafficOnceInTheCluster() {
        soon(() -> assertThat(
                        sum("thalweg_group_partition_lag_records{group=\"billing\",partition=\"2\",topic=\"orders\"}"))
                .isEqualTo(3));
        soon(() -> {
            assertThat(sum("thalweg_topic_produce_records_total{topic=\"orders\"}"))
                    .isEqualTo(9);
            assertThat(sum("thalweg_topic_fetch_records_total{topic=\"orders\"}"))
                    .isEqualTo(4);
            assertThat(sum("thalweg_topic_fetch_bytes_total{topic=\"orders\"}"))
                    .isPositive()
                    .isEqualTo(sum("thalweg_fetch_bytes_total"));
        });
        soon(() -> assertThat(sum("thalweg_metadata_voters_live")).isEqualTo(3));
    }

    @Test
    void shouldCountAStalledMemberAndAFailingRecordOnceInTheCluster() throws InterruptedException {
        var find = FindCoordinatorRequest.newBuilder().setGroup("billing").build();
        int coordinator = GroupServiceGrpc.newBlockingStub(cluster.channel(1))
                .findCoordinator(find)
                .getBrokerId();
        String series = "thalweg_group_stalled_members{group=\"billing\"}";
        String failing = "thalweg_group_failing_records{group=\"billing\"}";
        try (var member = new RawStream<>(client(coordinator), GroupServiceGrpc.getMembershipMethod())) {
            var join = JoinGroup.newBuilder()
                    .setGroup("billing")
                    .addTopics("orders")
                    .setSessionTimeoutMillis(300_000);
            member.ask(MemberCommand.newBuilder().setJoin(join).build());

            var heartbeat = MemberHeartbeat.newBuilder()
                    .setStall(MemberStall.newBuilder().setMillis(31_000))
                    .addRetries(RetriedRecord.newBuilder().setAttempts(19))
                    .addRetries(RetriedRecord.newBuilder().setAttempts(20));
            member.send(MemberCommand.newBuilder().setHeartbeat(heartbeat).build());
            soon(() -> assertThat(sum(series)).isOne());
            soon(() -> assertThat(sum(failing)).isOne());

            member.send(MemberCommand.newBuilder()
                    .setLeave(LeaveGroup.getDefaultInstance())
                    .build());
            soon(() -> assertThat(sum(series)).isZero());
            soon(() -> assertThat(sum(failing)).isZero());
        }
    }

    @Test
    void shouldTellTheSameLagAtEveryBroker() {
        running.forEach(id -> soon(() -> {
            DescribeLagResponse answer = statistics(id).describeLag(ALL);
            assertThat(answer.getIncomplete()).isFalse();
            assertThat(answer.getGroups(0).getTopics(0).getPartitionsList())
                    .map(PartitionLag::getLag)
                    .containsExactly(1L, 2L, 3L);
        }));
        assertThat(statistics(1)
                        .describeLag(ALL.toBuilder().setTopic("other").build())
                        .getGroupsList())
                .isEmpty();
        assertThat(statistics(1)
                        .describeLag(ALL.toBuilder().addGroups("other").build())
                        .getGroupsList())
                .isEmpty();
        assertThat(statistics(1)
                        .describeLag(ALL.toBuilder().setAfter("billing").build())
                        .getGroupsList())
                .isEmpty();
        assertThatThrownBy(() ->
                        statistics(1).describeLag(ALL.toBuilder().addGroups("").build()))
                .hasMessageContaining("INVALID_ARGUMENT");
    }

    @Test
    void shouldReportTheSameTopicUsageAtEveryBroker() {
        running.forEach(id -> soon(() -> assertThat(statistics(id)
                        .describeTopicUsage(DescribeTopicUsageRequest.getDefaultInstance())
                        .getTopicsList())
                .filteredOn(usage -> usage.getTopic().equals("orders"))
                .singleElement()
                .satisfies(usage -> {
                    assertThat(usage.getCountedPartitions()).isEqualTo(3);
                    assertThat(List.of(usage.getRecords(), usage.getRecordsIn(), usage.getRecordsOut()))
                            .containsExactly(9L, 9L, 4L);
                    assertThat(usage.getSizeBytes())
                            .isGreaterThanOrEqualTo(usage.getBytesIn())
                            .isPositive();
                })));
    }

    @Test
    void shouldTellTheStatisticsOfAllBrokers() {
        soon(() -> {
            List<BrokerStatistics> brokers = brokers();
            assertThat(brokers.stream()
                            .mapToLong(BrokerStatistics::getRecordsIn)
                            .sum())
                    .isEqualTo(9);
            assertThat(brokers.stream()
                            .mapToLong(BrokerStatistics::getRecordsOut)
                            .sum())
                    .isEqualTo(4);
            assertThat(brokers).hasSize(3).allSatisfy(broker -> {
                assertThat(broker.getDiskFreeBytes()).isBetween(1L, broker.getDiskTotalBytes());
                assertThat(broker.getStore().getLiveBytes()).isPositive();
                assertThat(broker.getProduceLatency(10).getUpperBoundMicros()).isEqualTo(5_000_000);
            });
            assertThat(brokers.stream()
                            .mapToDouble(broker ->
                                    (double) broker.getProduceLatency(10).getCount())
                            .sum())
                    .isEqualTo(sum("thalweg_produce_latency_seconds_bucket{le=\"5.0\"}"));
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "alerts.yaml",
                "dashboard.json",
                "../../docs/operations/monitoring.md",
                "../../docs/operations/troubleshooting.md"
            })
    void shouldHaveEveryMetricThatAFileNames(String file) throws IOException {
        // MirrorMetricsTest checks the metrics of the mirror.
        List<String> named = AlertRulesTest.find(
                "\\b((?:thalweg(?!_mirror_)|process|jvm|system)_\\w+)", Promtool.MONITORING.resolve(file));
        if (named.contains("thalweg_client_top_events")) {
            overuseProducerIds();
        }

        soon(() -> assertThat(named)
                .isNotEmpty()
                .isSubsetOf(lines().map(line -> line.split("[{ ]", 2)[0]).collect(Collectors.toSet())));
    }

    /** The metric of the busiest client exists only while a client misbehaves. */
    private void overuseProducerIds() {
        var producers = ProduceServiceGrpc.newBlockingStub(cluster.channel(1));
        for (int i = 0; i < ClientEvent.PRODUCER_IDS.threshold(); i++) {
            producers.initProducer(InitProducerRequest.getDefaultInstance());
        }
        var health = DescribeClusterRequest.newBuilder().setCheckHealth(true).build();
        soon(() -> assertThat(AdminServiceGrpc.newBlockingStub(cluster.channel(2))
                        .describeCluster(health)
                        .getWarningsList())
                .anyMatch(warning -> warning.startsWith("on broker 1") && warning.contains("new producer ids")));
    }

    /** A metric that appears only after an event needs that event here. */
    @Test
    void shouldGenerateTheTableOfMetrics() throws IOException {
        overuseProducerIds();
        try (var kafka = new RawKafka(cluster.node(1).ports().kafka("kafka"))) {
            kafka.ask(ApiKeys.FETCH, 0, OldWire.fetch(0, "missing", 0, 1, 0));
        }
        soon(() -> assertThat(lines()).anyMatch(line -> line.startsWith("thalweg_kafka_old_requests")));

        soon(() -> MetricsTable.assertCurrent(
                Path.of("../docs/operations/metrics.md"), "broker metrics", lines().collect(Collectors.joining("\n"))));
    }

    /** The one remark is on a name that the released build has, and that broker 3 is told to leave out. */
    @Test
    void shouldSatisfyPromtool() throws Exception {
        assertThat(Promtool.run(page(3), "check", "metrics")).isEqualTo(new Promtool.Result(0, ""));
        for (int id : List.of(1, 2)) {
            assertThat(Promtool.run(page(id), "check", "metrics").output().lines())
                    .containsExactly("process_cpu_time_ns_total metric names should not contain abbreviated units");
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldSayWhatIsUnknownAfterABrokerDied(@TempDir Path directory) throws Exception {
        ByteString single = client(1).createTopic("single", 1, 1).getTopicId();
        reset(ResetOffsetsRequest.newBuilder()
                .setGroup("billing")
                .addOffsets(OffsetCommit.newBuilder().setTopicId(single))
                .build());
        int dead = leader("single", 0);
        String queue = createQueueCoordinatedBy(dead);
        Map<String, String> scraped = new HashMap<>();
        scrapeQueue(queue, scraped);

        cluster.kill(dead);
        running.remove(Integer.valueOf(dead));

        soon(() -> {
            GroupLag billing = statistics(running.get(0)).describeLag(ALL).getGroups(0);
            assertThat(billing.getUnknownPartitions()).isOne();
            assertThat(billing.getLag()).as("an election adds no lag").isEqualTo(6);
            assertThat(sum(BILLING)).isEqualTo(6);
            assertThat(sum("thalweg_group_lag_unknown_partitions")).isOne();
            assertThat(lines()).noneMatch(line -> line.contains("topic=\"single\""));
            assertThat(sum("thalweg_metadata_voters_live")).isEqualTo(2);
            assertThat(brokers())
                    .filteredOn(BrokerStatistics::hasError)
                    .map(BrokerStatistics::getBrokerId)
                    .containsExactly(dead);
        });
        // Prometheus still has the series of the dead coordinator when it first scrapes the new one.
        scrapeQueue(queue, scraped);
        AutoscalingQueryTest.assertResult(directory, scraped, queue, "[{labels: '{}', value: 3}]");
    }

    private String createQueueCoordinatedBy(int broker) {
        var groups = GroupServiceGrpc.newBlockingStub(cluster.channel(1));
        String queue = IntStream.range(0, 1_000)
                .mapToObj(number -> "mail-" + number)
                .filter(name -> broker
                        == groups.findCoordinator(FindCoordinatorRequest.newBuilder()
                                        .setGroup(name)
                                        .build())
                                .getBrokerId())
                .findFirst()
                .orElseThrow();
        createQueueWithoutWorkers(queue);
        return queue;
    }

    /** Waits until a broker reports the queue's whole backlog, and adds the queue's series with their target labels. */
    private void scrapeQueue(String queue, Map<String, String> scraped) {
        soon(() -> {
            List<String> lines = running.stream()
                    .flatMap(id -> page(id).replace("{", "{job=\"thalweg\",instance=\"" + id + "\",")
                            .lines())
                    .filter(line -> line.contains("group=\"" + queue + "\""))
                    .toList();
            assertThat(lines).anyMatch(line -> line.startsWith("thalweg_queue_backlog") && line.endsWith(" 3.0"));
            lines.stream().map(line -> line.split(" ", 2)).forEach(sample -> scraped.put(sample[0], sample[1]));
        });
    }

    private void reset(ResetOffsetsRequest request) {
        var find = FindCoordinatorRequest.newBuilder().setGroup(request.getGroup());
        soon(() -> {
            int coordinator = GroupServiceGrpc.newBlockingStub(cluster.channel(1))
                    .findCoordinator(find.build())
                    .getBrokerId();
            GroupServiceGrpc.newBlockingStub(cluster.channel(coordinator)).resetOffsets(request);
        });
    }

    private RawClient client(int id) {
        return new RawClient(cluster.channel(id));
    }

    private int leader(String topic, int partition) {
        return client(1).metadata(topic).getTopics(0).getPartitions(partition).getLeader();
    }

    private StatisticsServiceGrpc.StatisticsServiceBlockingStub statistics(int id) {
        return StatisticsServiceGrpc.newBlockingStub(cluster.channel(id));
    }

    private List<BrokerStatistics> brokers() {
        return statistics(running.get(0))
                .describeStatistics(DescribeStatisticsRequest.getDefaultInstance())
                .getBrokersList();
    }

    private double sum(String series) {
        return lines().filter(line -> line.startsWith(series + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(series.length())))
                .sum();
    }

    private Stream<String> lines() {
        return running.stream().flatMap(id -> page(id).lines());
    }

    private String page(int id) {
        URI address = URI.create("http://127.0.0.1:" + cluster.node(id).ports().http() + "/metrics");
        try (var page = address.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
