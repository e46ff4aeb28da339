package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.broker.kafka.LongRequests;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.ClusterServiceGrpc;
import io.thalweg.proto.v1.CutServiceGrpc;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.StatisticsServiceGrpc;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import thalweg.shaded.kafka.common.message.RequestHeaderData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.requests.RequestUtils;

/**
 * Fills each array of each request with names that have equal hash codes, and compares the cost with that of ordinary
 * names. The cost is the CPU time of the Java threads, which excludes compilation, garbage collection and other load.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ReleaseOnly("measures costs, in about two minutes")
final class HashCollisionsIT {
    /** A hash table with keys that are not comparable takes about ten seconds. */
    private static final long TOLERANCE_MILLIS = 1_000;

    private static final int MAX_RATIO = 5;
    private static final int ATTEMPTS = 3;

    private final KafkaCluster cluster;

    HashCollisionsIT(@TempDir Path directory) {
        cluster = KafkaCluster.start(directory, 1, id -> Map.of("kafka.auto.create.topics", "false"));
    }

    @BeforeAll
    void createTopics() throws Exception {
        cluster.createTopic(LongRequests.EXISTING, 1, Map.of());
        try (var admin = cluster.admin()) {
            admin.listConsumerGroupOffsets("any").all().get();
        }
        cluster.brokers().awaitServed("__coordinator");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldServeKafkaApisWithCompositeKeysInLinearTime() {
        List<String> slow = new ArrayList<>();
        Stream.of(
                        ApiKeys.FETCH,
                        ApiKeys.LIST_OFFSETS,
                        ApiKeys.METADATA,
                        ApiKeys.DELETE_TOPICS,
                        ApiKeys.DELETE_RECORDS,
                        ApiKeys.ELECT_LEADERS,
                        ApiKeys.DESCRIBE_CONFIGS,
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                        ApiKeys.WRITE_TXN_MARKERS,
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        ApiKeys.SHARE_FETCH)
                .forEach(api -> checkKafka(api, api.oldestVersion(), slow));
        assertThat(slow).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldServeEveryKafkaApiInLinearTime(boolean newest) {
        List<String> slow = new ArrayList<>();
        try (RawKafka raw = cluster.raw(1)) {
            for (var range : raw.ask(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                    .apiKeys()) {
                ApiKeys api = ApiKeys.forId(range.apiKey());
                checkKafka(
                        api,
                        newest ? range.maxVersion() : (short) Math.max(range.minVersion(), api.oldestVersion()),
                        slow);
            }
        }
        assertThat(slow).isEmpty();
    }

    private void checkKafka(ApiKeys api, short version, List<String> slow) {
        for (String array : LongRequests.arrays(api, version)) {
            check(api.name + " " + version, array, slow, requests -> {
                ApiMessage request = requests.kafka(api, version);
                var header = new RequestHeaderData().setRequestApiKey(api.id).setRequestApiVersion(version);
                ByteBuffer frame = RequestUtils.serialize(header, api.requestHeaderVersion(version), request, version);
                return () -> {
                    exchange(frame);
                    // A Produce that fails as a whole closes its connection.
                    if (api != ApiKeys.PRODUCE) {
                        LongRequests.reject(request, version);
                    }
                };
            });
        }
    }

    /** Does not parse the response, which would take Kafka's own collections hours. */
    private void exchange(ByteBuffer frame) {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), cluster.port(1))) {
            socket.setSoTimeout((int) TimeUnit.MINUTES.toMillis(1));
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + frame.remaining())
                            .putInt(frame.remaining())
                            .put(frame)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(in.readInt());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldServeEveryGrpcMethodInLinearTime() {
        List<String> slow = new ArrayList<>();
        Stream.of(
                        AdminServiceGrpc.getServiceDescriptor(),
                        ClusterServiceGrpc.getServiceDescriptor(),
                        CutServiceGrpc.getServiceDescriptor(),
                        FetchServiceGrpc.getServiceDescriptor(),
                        GroupServiceGrpc.getServiceDescriptor(),
                        KeyServiceGrpc.getServiceDescriptor(),
                        ProduceServiceGrpc.getServiceDescriptor(),
                        QueueServiceGrpc.getServiceDescriptor(),
                        QueueAdminServiceGrpc.getServiceDescriptor(),
                        StatisticsServiceGrpc.getServiceDescriptor(),
                        TransactionServiceGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .forEach(method -> checkGrpc(method, slow));
        assertThat(slow).isEmpty();
    }

    private <Q, A> void checkGrpc(MethodDescriptor<Q, A> method, List<String> slow) {
        var type = ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
        for (String array : LongRequests.arrays(type, "")) {
            check(method.getFullMethodName(), array, slow, requests -> {
                Q request =
                        method.parseRequest(requests.grpc(type).toByteString().newInput());
                return () -> awaitFirstResponse(method, request);
            });
        }
    }

    private <Q, A> void awaitFirstResponse(MethodDescriptor<Q, A> method, Q request) {
        var responded = new CompletableFuture<Boolean>();
        ClientCall<Q, A> call = cluster.brokers().channel(1).newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        responded.complete(true);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        responded.complete(true);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        call.halfClose();
        responded.orTimeout(1, TimeUnit.MINUTES).join();
        call.cancel("done", null);
    }

    /** A measurement is repeated, because the first request of its kind loads classes and runs interpreted. */
    private static void check(String name, String array, List<String> slow, Function<LongRequests, Runnable> prepare) {
        long colliding = 0;
        long ordinary = 0;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            colliding = cpuMillis(prepare.apply(new LongRequests(array, true)));
            ordinary = colliding < TOLERANCE_MILLIS ? 0 : cpuMillis(prepare.apply(new LongRequests(array, false)));
            if (colliding < MAX_RATIO * ordinary + TOLERANCE_MILLIS) {
                return;
            }
        }
        slow.add(name + " " + array + ": " + colliding + " ms instead of " + ordinary);
    }

    private static long cpuMillis(Runnable request) {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        Map<Long, Long> before = new HashMap<>();
        LongStream.of(threads.getAllThreadIds()).forEach(id -> before.put(id, threads.getThreadCpuTime(id)));
        request.run();
        return TimeUnit.NANOSECONDS.toMillis(LongStream.of(threads.getAllThreadIds())
                .map(id -> Math.max(0, threads.getThreadCpuTime(id) - before.getOrDefault(id, 0L)))
                .sum());
    }
}
