package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Compressor;
import io.grpc.CompressorRegistry;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.stub.ClientCalls;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.InitProducerRequest;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import io.thalweg.proto.v1.ProduceRequest;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.zip.DeflaterOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** One broker is a cluster of one. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SingleBrokerIT {

    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    private RawClient client;

    /** Each test has its own. */
    private String topic;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(folder, 1);
    }

    @BeforeEach
    void prepare(TestInfo test) {
        client = new RawClient(cluster.channel(1));
        topic = test.getTestMethod().orElseThrow().getName();
        cluster.startAllAgain();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldRunSeveralLoopsInIntegrationTests() {
        assertThat(partitionLoops())
                .as("the build sets TEST_THALWEG_MIN_LOOPS=2")
                .isGreaterThan(1);
    }

    @Test
    void shouldReopenItsDirectoryWithAnotherNumberOfLoops() {
        int partitions = 6;
        client.createTopic(topic, partitions, 1);
        List<String> written = new ArrayList<>();
        try {
            for (int loops : new int[] {3, 1}) {
                String value = "before " + loops + " loops";
                written.add(value);
                IntStream.range(0, partitions).forEach(partition -> client.produce(topic, partition, value));

                cluster.kill(1);
                cluster.set(1, Map.of("broker.cpus", Integer.toString(2 * loops)));
                cluster.startAgain(1);
                cluster.awaitServed(topic);

                assertThat(partitionLoops()).isEqualTo(loops);
                assertThat(IntStream.range(0, partitions).mapToObj(partition -> client.values(topic, partition, 0)))
                        .allMatch(written::equals);
            }
        } finally {
            cluster.set(1, Map.of());
            cluster.stop(1);
        }
    }

    private static long partitionLoops() {
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith("thalweg-loop-"))
                .distinct()
                .count();
    }

    @Test
    void shouldKeepRecordsOverAnOrderlyRestart() {
        CreateTopicResponse created = client.createTopic(topic, 2, 1);
        client.produce(topic, 0, "a", "b");
        client.produce(topic, 1, "c");

        cluster.stop(1);
        cluster.startAgain(1);
        cluster.awaitServed(topic);
        client.produce(topic, 0, "d");

        assertThat(created.getWarningsList()).isNotEmpty();
        assertThat(client.values(topic, 0, 0)).containsExactly("a", "b", "d");
        assertThat(client.values(topic, 1, 0)).containsExactly("c");
    }

    @Test
    void shouldReportTheHealthOfANamedService() {
        var request = HealthCheckRequest.newBuilder()
                .setService("thalweg.v1.QueueService")
                .build();

        assertThat(HealthGrpc.newBlockingStub(cluster.channel(1)).check(request).getStatus())
                .isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void shouldServeReflectionV1Alpha() {
        // Both versions have the same messages.
        var method = ServerReflectionGrpc.getServerReflectionInfoMethod().toBuilder()
                .setFullMethodName("grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo")
                .build();

        var response = ClientCalls.blockingUnaryCall(
                cluster.channel(1),
                method,
                CallOptions.DEFAULT,
                ServerReflectionRequest.newBuilder().setListServices("").build());

        assertThat(response.getListServicesResponse().getServiceList())
                .anyMatch(service -> service.getName().equals("thalweg.v1.QueueService"));
    }

    @Test
    void shouldAcceptARequestCompressedWithDeflate() {
        CompressorRegistry.getDefaultInstance().register(new Compressor() {
            @Override
            public String getMessageEncoding() {
                return "deflate";
            }

            @Override
            public OutputStream compress(OutputStream out) {
                return new DeflaterOutputStream(out);
            }
        });
        var request = HealthCheckRequest.newBuilder()
                .setService("thalweg.v1.ProduceService")
                .build();

        var response = HealthGrpc.newBlockingStub(cluster.channel(1))
                .withCompression("deflate")
                .check(request);

        assertThat(response.getStatus()).isEqualTo(ServingStatus.SERVING);
    }

    @Test
    void shouldKeepRecordsOverACrash() {
        client.createTopic(topic, 1, 1);
        client.produce(topic, 0, "a", "b");

        cluster.kill(1);
        cluster.startAgain(1);
        cluster.awaitServed(topic);

        assertThat(client.values(topic, 0, 0)).containsExactly("a", "b");
    }

    @Test
    void shouldDescribeWhatItServes() {
        client.createTopic(topic, 2, 1);
        client.produce(topic, 1, "a", "b", "c");
        cluster.awaitServed(topic);

        MetadataUpdate metadata = client.metadata(topic);
        DescribeTopicResponse described = client.admin()
                .describeTopic(DescribeTopicRequest.newBuilder().setName(topic).build());

        assertThat(metadata.getBrokers(0).getPort())
                .isEqualTo(cluster.node(1).ports().client());
        assertThat(metadata.getTopics(0).getPartitions(1).getLeader()).isEqualTo(1);
        assertThat(described.getPositionsList())
                .allSatisfy(position -> assertThat(position.hasError()).isFalse());
        long end = described.getPositions(1).getLogEnd();
        assertThat(described.getPositions(1).getHighWatermark()).isEqualTo(end);
        assertThat(end).isGreaterThanOrEqualTo(3);
    }

    @Test
    void shouldFindOffsetsByPosition() {
        client.createTopic(topic, 1, 1);
        long first = client.produce(topic, 0, "a", "b").getBaseOffset();
        cluster.awaitServed(topic);
        ListOffsetsRequest.Builder request =
                ListOffsetsRequest.newBuilder().setTopic(topic).setPartition(0);

        assertThat(client.fetches().listOffsets(request.setLatest(true).build()).getOffset())
                .isEqualTo(first + 2);
        assertThat(client.fetches()
                        .listOffsets(request.setEarliest(true).build())
                        .getOffset())
                .isZero();
        assertThat(client.fetches()
                        .listOffsets(request.setTimeMillis(1).build())
                        .getOffset())
                .isEqualTo(first);
    }

    @Test
    void shouldGiveEveryProducerItsOwnId() {
        InitProducerRequest request = InitProducerRequest.getDefaultInstance();

        long first = client.produces().initProducer(request).getProducerId();
        long second = client.produces().initProducer(request).getProducerId();

        assertThat(second).isNotEqualTo(first);
    }

    @Test
    void shouldExplainWhatIsWrongWithARequest() {
        client.createTopic(topic, 1, 1);
        cluster.awaitServed(topic);

        assertThat(reasonOf(() -> client.produce("nothing", 0, "x")).getReason())
                .isEqualTo("TOPIC_NOT_FOUND");
        ErrorInfo range = reasonOf(() -> client.produce(topic, 7, "x"));
        assertThat(range.getReason()).isEqualTo("PARTITION_OUT_OF_RANGE");
        assertThat(range.getMetadataMap()).containsEntry("partitions", "1");
        ErrorInfo large = reasonOf(() -> client.produce(topic, 0, "x".repeat(2 << 20)));
        assertThat(large.getReason()).isEqualTo("RECORD_TOO_LARGE");
        ErrorInfo corrupt = reasonOf(() -> client.produces()
                .produce(ProduceRequest.newBuilder()
                        .setTopic(topic)
                        .setBatch(ByteString.copyFromUtf8("x".repeat(200)))
                        .build()));
        assertThat(corrupt.getReason()).isEqualTo("CORRUPT_BATCH");
        assertThat(reasonOf(() -> client.createTopic(topic, 1, 1)).getReason()).isEqualTo("TOPIC_EXISTS");
        assertThat(reasonOf(() -> client.createTopic("more", 1, 2)).getReason()).isEqualTo("NOT_ENOUGH_BROKERS");
        assertThat(reasonOf(() -> client.fetch(topic, 0, 99)).getReason()).startsWith("OFFSET_");
        ErrorInfo config = reasonOf(() -> client.admin()
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName("more")
                        .putConfig("retention.mss", "1")
                        .build()));
        assertThat(config.getMetadataMap()).containsEntry("nearest", "retention.ms");
        assertThat(client.values(topic, 0, 0)).isEmpty();
    }

    @Test
    void shouldRefuseALockedFolderAndAPortInUse() throws SettingsException {
        Map<String, String> sameFolder = cluster.settings(1);
        for (String port : List.of("client", "peer", "raft")) {
            sameFolder.put("listener." + port + ".bind", "127.0.0.1:0");
        }
        Map<String, String> samePort = cluster.settings(1);
        samePort.put("data.dir", folder.resolve("other").toString());

        StartRefusal locked = refusalOf(ServerSettings.of(sameFolder));
        StartRefusal inUse = refusalOf(ServerSettings.of(samePort));

        assertThat(locked).hasMessageContaining("LOCKED");
        assertThat(inUse).hasMessageContaining("listener.client.bind");
        assertThat(inUse.remedy()).startsWith("Stop the process that uses the port");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldRefuseTheFolderOfAnotherBrokerOrCluster() throws SettingsException {
        cluster.stop(1);
        Map<String, String> otherCluster = cluster.settings(1);
        otherCluster.put("cluster.id", "00000000-0000-4000-8000-000000000000");
        Map<String, String> otherBroker = cluster.settings(1);
        otherBroker.put("broker.id", "9");
        otherBroker.put("listener.peer.advertised", "127.0.0.1:1");

        assertThat(refusalOf(ServerSettings.of(otherCluster))).hasMessageContaining("OTHER_CLUSTER");
        assertThat(refusalOf(ServerSettings.of(otherBroker))).hasMessageContaining("OTHER_BROKER");
    }

    private static StartRefusal refusalOf(ServerSettings settings) {
        return catchThrowableOfType(StartRefusal.class, () -> BrokerNode.start(settings, fault -> {}));
    }

    private static ErrorInfo reasonOf(Runnable call) {
        return RawClient.errorInfo(catchThrowableOfType(StatusRuntimeException.class, call::run));
    }
}
