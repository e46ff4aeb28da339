package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.proto.v1.AccessServiceGrpc;
import io.thalweg.proto.v1.Acks;
import io.thalweg.proto.v1.AlterUserRequest;
import io.thalweg.proto.v1.CreateUserRequest;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.RecordSet;
import io.thalweg.proto.v1.WhoAmIRequest;
import io.thalweg.stream.Dialler;
import io.thalweg.stream.DirectChannel;
import io.thalweg.stream.tls.ClientTls;
import io.thalweg.stream.tls.TlsFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One broker with TLS, an admin secret and an issuer, and clients that have the generated stubs only. */
@Timeout(60)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecuredBrokerIT {

    private static final String HOST = "127.0.0.1";
    private static final long FAR_SECONDS = 100_000_000_000L;
    private static final ProduceRequest ONE_RECORD = ProduceRequest.newBuilder()
            .setTopic("orders")
            .setAcks(Acks.ACKS_ALL)
            .setRecords(RecordSet.newBuilder()
                    .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("x".repeat(2_000)))))
            .build();

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Throwable> faults = new CopyOnWriteArrayList<>();
    private final Path folder;
    private final BrokerNode broker;
    private final ManagedChannel grpc;
    private final ManagedChannel direct;
    private String adminSecret = TestUsers.ADMIN_SECRET;

    SecuredBrokerIT(@TempDir Path folder) throws Exception {
        this.folder = folder;
        LocalAuthority authority = LocalAuthority.create("tests");
        authority
                .issue(CertificateRequest.broker(List.of(HOST)))
                .write(folder.resolve("broker.crt"), folder.resolve("broker.key"));
        authority
                .issue(CertificateRequest.client("carol"))
                .write(folder.resolve("carol.crt"), folder.resolve("carol.key"));
        Map<String, String> settings = TestCluster.unstarted(folder, 1).settings(1);
        settings.put("tls.certificate", folder.resolve("broker.crt").toString());
        settings.put("tls.key", folder.resolve("broker.key").toString());
        settings.put(
                "tls.authorities",
                Files.writeString(folder.resolve("ca.crt"), authority.certificatePem())
                        .toString());
        settings.put(
                "admin.secret.file",
                Files.writeString(folder.resolve("secret"), adminSecret).toString());
        settings.put("oidc.issuer", TestIssuer.ISSUER);
        settings.put("oidc.audience", "thalweg");
        settings.put(
                "oidc.keys",
                Files.writeString(folder.resolve("keys"), TestIssuer.FIRST.keySet())
                        .toString());
        broker = BrokerNode.start(ServerSettings.of(settings), faults::add);
        broker.ready().get(60, TimeUnit.SECONDS);
        ClientTls tls = ClientTls.of(new TlsFiles(null, null, folder.resolve("ca.crt")));
        int port = broker.ports().client();
        grpc = connect(tls);
        // Its gRPC channel leads nowhere, so that no stream can fall back to it unnoticed.
        direct = new DirectChannel(
                new Dialler(loops, ByteBufAllocator.DEFAULT, 30_000, Runnable::run),
                () -> List.of(new InetSocketAddress(HOST, port)),
                InProcessChannelBuilder.forName("nowhere").build(),
                tls.to(HOST, port));
        new RawClient(bearing(adminSecret, grpc)).createTopic("orders", 1, 1);
        access().createUser(CreateUserRequest.newBuilder()
                .setName(TestIssuer.USER)
                .setSuperUser(true)
                .build());
    }

    @AfterAll
    void stop() {
        channels.forEach(ManagedChannel::shutdownNow);
        direct.shutdownNow();
        broker.kill();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        assertThat(faults).isEmpty();
    }

    private ManagedChannel connect(ClientTls tls) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        HOST, broker.ports().client())
                .sslContext(tls)
                .build();
        channels.add(channel);
        return channel;
    }

    private Channel certified(String name) throws IOException {
        return connect(ClientTls.of(
                new TlsFiles(folder.resolve(name + ".crt"), folder.resolve(name + ".key"), folder.resolve("ca.crt"))));
    }

    private static Channel bearing(String token, Channel channel) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(bearing(adminSecret, grpc));
    }

    /** The user, or the cause of the refusal. */
    private static String whoAmI(Channel channel) {
        try {
            return AccessServiceGrpc.newBlockingStub(channel)
                    .whoAmI(WhoAmIRequest.getDefaultInstance())
                    .getUser();
        } catch (StatusRuntimeException e) {
            return RawClient.errorInfo(e).getMetadataOrThrow("cause");
        }
    }

    @Test
    void shouldTakeAClientsCertificateOnlyWithoutAHeaderAndABrokersNever() throws IOException {
        Channel carol = certified("carol");

        assertThat(whoAmI(grpc)).isEqualTo("missing");
        assertThat(whoAmI(carol)).isEqualTo("carol");
        assertThat(whoAmI(bearing(TestIssuer.FIRST.token(1), carol))).isEqualTo("expired");
        assertThat(whoAmI(certified("broker"))).isEqualTo("invalid");
    }

    @Test
    void shouldAnswerOrCountAllThatItStoredWhenBusyProducersAreDisabled() {
        RawClient admin = new RawClient(bearing(adminSecret, grpc));
        // What another test left unanswered is committed before this record.
        admin.produce("orders", 0, "first");
        int before = admin.values("orders", 0, 0).size();
        List<BusyProducer> producers = Stream.of(direct, grpc)
                .map(channel -> new BusyProducer(bearing(TestIssuer.FIRST.token(FAR_SECONDS), channel)))
                .toList();
        await().forever().until(() -> producers.stream().allMatch(producer -> producer.stored.get() > 20));

        access().alterUser(AlterUserRequest.newBuilder()
                .setName(TestIssuer.USER)
                .setDisabled(true)
                .build());

        // A broker waits a second for its disk, and tells how many requests it left without an answer then.
        int unanswered = 0;
        for (BusyProducer producer : producers) {
            assertThat(producer.end()).containsEntry("cause", "invalid");
            unanswered += Integer.parseInt(producer.end().getOrDefault("unanswered", "missing"));
        }
        int answered =
                producers.stream().mapToInt(producer -> producer.stored.get()).sum();
        assertThat(admin.values("orders", 0, 0).size() - before).isBetween(answered, answered + unanswered);
    }

    @Test
    void shouldEndTheStreamsOfAReplacedSecret() throws IOException {
        BusyProducer producer = new BusyProducer(bearing(adminSecret, direct));
        await().forever().until(() -> producer.stored.get() > 0);

        adminSecret = "another " + adminSecret;
        Files.writeString(folder.resolve("secret"), adminSecret + "\n");

        assertThat(producer.end()).containsEntry("cause", "invalid");
        soon(() -> assertThat(whoAmI(bearing(adminSecret, grpc))).isEqualTo("admin"));
    }

    /** Always has more requests under way than the broker reads ahead. */
    private static final class BusyProducer implements StreamObserver<ProduceResponse> {
        private final AtomicInteger stored = new AtomicInteger();
        private final CompletableFuture<StatusRuntimeException> end = new CompletableFuture<>();
        private final StreamObserver<ProduceRequest> requests;

        BusyProducer(Channel channel) {
            requests = ProduceServiceGrpc.newStub(channel).produceStream(this);
            IntStream.range(0, 20).forEach(count -> send());
        }

        private synchronized void send() {
            requests.onNext(ONE_RECORD);
        }

        Map<String, String> end() {
            return RawClient.errorInfo(end.orTimeout(50, TimeUnit.SECONDS).join())
                    .getMetadataMap();
        }

        @Override
        public void onNext(ProduceResponse answer) {
            stored.addAndGet(answer.hasError() ? 0 : 1);
            send();
        }

        @Override
        public void onError(Throwable cause) {
            end.complete((StatusRuntimeException) cause);
        }

        @Override
        public void onCompleted() {
            end.complete(Status.OK.asRuntimeException());
        }
    }
}
