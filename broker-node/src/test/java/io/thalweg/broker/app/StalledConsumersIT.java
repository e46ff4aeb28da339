package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchCredit;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.proto.v1.StreamControl;
import io.thalweg.proto.v1.StreamOpening;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Consumers that stop reading ask a broker process for more than its direct memory. */
@Timeout(180)
@ReleaseOnly("checks a bound on memory, in about a minute")
final class StalledConsumersIT {

    private static final int CONSUMERS = 100;
    private static final int BATCHES = 100;
    private static final int BATCH_BYTES = 100_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String HELD = "thalweg_memory_bytes{part=\"responses\"";
    private static final String LIMIT = "thalweg_memory_limit_bytes{part=\"responses\"";
    private static final String EVICTED = "thalweg_client_rejections_total{kind=\"stalled_fetches\"";

    @TempDir
    private static Path directory;

    private static Process broker;
    private static ManagedChannel healthy;
    private static ByteString topic;
    private static int clientPort;
    private static URI metrics;

    private final List<AutoCloseable> stalled = new ArrayList<>();

    enum Transport {
        DIRECT_STREAM,
        GRPC_STREAM,
        GRPC_UNARY
    }

    @BeforeAll
    static void start() throws IOException {
        TestCluster cluster = TestCluster.unstarted(directory, 1);
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx256m",
                "-XX:MaxDirectMemorySize=96m",
                "-XX:ActiveProcessorCount=2",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ServerMain.class.getName()));
        cluster.settings(1).forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
        // One loop of each kind, as on a small host. Most other tests run several.
        command.addAll(List.of("--set", "broker.cpus=2"));
        Path log = directory.resolve("log");
        broker = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        clientPort = cluster.portsOf(1).client();
        healthy = connect();
        Awaitility.await().atMost(TIMEOUT).until(() -> Files.readString(log).contains("ready: broker 1"));
        metrics = URI.create(Files.readString(log).replaceFirst("(?s).* http=(127.0.0.1:\\d+).*", "http://$1/metrics"));
        RawClient client = new RawClient(healthy);
        topic = client.createTopic("backlog", 1, 1).getTopicId();
        var latest = ListOffsetsRequest.newBuilder().setTopic("backlog").setLatest(true);
        TestCluster.soon(() -> client.fetches().listOffsets(latest.build()));
        for (int batch = 0; batch < BATCHES; batch++) {
            client.produce("backlog", 0, "x".repeat(BATCH_BYTES));
        }
        client.produce("backlog", 0, "last");
    }

    @AfterAll
    static void stop() {
        broker.destroyForcibly().onExit().join();
        healthy.shutdownNow();
    }

    @AfterEach
    void disconnect() throws Exception {
        for (AutoCloseable consumer : stalled) {
            consumer.close();
        }
        Awaitility.await().atMost(TIMEOUT).until(() -> metric(HELD) == 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldEvictStalledConsumersAndServeTheOthers(Transport transport) throws IOException {
        double evictedBefore = metric(EVICTED);

        for (int consumer = 0; consumer < CONSUMERS; consumer++) {
            stalled.add(
                    switch (transport) {
                        case DIRECT_STREAM -> openDirect();
                        case GRPC_STREAM -> openGrpc(FetchServiceGrpc.getFetchStreamMethod(), commands());
                        case GRPC_UNARY ->
                            openGrpc(
                                    FetchServiceGrpc.getFetchMethod(),
                                    List.of(FetchRequest.newBuilder()
                                            .setTopicId(topic)
                                            .build()));
                    });
        }

        Awaitility.await().atMost(TIMEOUT).until(() -> {
            assertThat(new RawClient(healthy).values("backlog", 0, BATCHES)).containsExactly("last");
            assertThat(metric(HELD)).isLessThan(metric(LIMIT));
            return metric(EVICTED) > evictedBefore;
        });
        assertThat(Files.readString(directory.resolve("log"))).doesNotContain("OutOfMemoryError");
    }

    @Test
    void shouldChargeNothingForResponsesThatWereRead() throws IOException {
        Socket direct = openDirect();
        stalled.add(direct);

        direct.getInputStream().skipNBytes((long) BATCHES * BATCH_BYTES);
        assertThat(new RawClient(healthy).values("backlog", 0, 0)).hasSize(BATCHES + 1);

        Awaitility.await().atMost(TIMEOUT).until(() -> metric(HELD) == 0);
    }

    private static List<FetchCommand> commands() {
        var open =
                OpenPartition.newBuilder().setTopicId(topic).setAsStored(true).setAllowUnverified(true);
        return List.of(
                FetchCommand.newBuilder().setOpen(open).build(),
                FetchCommand.newBuilder()
                        .setCredit(FetchCredit.newBuilder().setBytes(16 << 20))
                        .build());
    }

    private static Socket openDirect() throws IOException {
        Socket socket = new Socket("127.0.0.1", clientPort);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        var out = new DataOutputStream(socket.getOutputStream());
        StreamControl opening = StreamControl.newBuilder()
                .setOpening(StreamOpening.newBuilder()
                        .setMethod(FetchServiceGrpc.getFetchStreamMethod().getFullMethodName()))
                .build();
        out.write("THALWEG1".getBytes(StandardCharsets.US_ASCII));
        out.writeInt(Integer.MIN_VALUE | opening.getSerializedSize());
        opening.writeTo(out);
        for (FetchCommand command : commands()) {
            out.writeInt(command.getSerializedSize());
            command.writeTo(out);
        }
        return socket;
    }

    /** The call requests no response, so flow control stops the broker. */
    private static <Q, A> AutoCloseable openGrpc(MethodDescriptor<Q, A> method, List<Q> requests) {
        ManagedChannel channel = connect();
        ClientCall<Q, A> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        requests.forEach(call::sendMessage);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        return channel::shutdownNow;
    }

    private static ManagedChannel connect() {
        return NettyChannelBuilder.forAddress("127.0.0.1", clientPort)
                .usePlaintext()
                .flowControlWindow(64 << 10)
                .build();
    }

    private static double metric(String prefix) throws IOException {
        try (var page = metrics.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(prefix))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
