package io.thalweg.broker.app.kafka.security;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.thalweg.broker.app.RawClient;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.proto.v1.AccessRule;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.ChangeRulesRequest;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.DeleteUserRequest;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.Operation;
import io.thalweg.proto.v1.PatternType;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.QueueServiceGrpc;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.ResourceType;
import io.thalweg.proto.v1.SetQuotaRequest;
import io.thalweg.proto.v1.TransactionOwner;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import io.thalweg.proto.v1.UserQuota;
import io.thalweg.stream.CallStreamChannel;
import io.thalweg.stream.Dialler;
import io.thalweg.stream.DirectChannel;
import io.thalweg.stream.tls.ClientTls;
import io.thalweg.stream.tls.TlsFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Credentials, ACLs, quotas and the audit log apply to each call of a call stream. All users share one stream. */
@Timeout(120)
final class CallStreamAccessIT {
    private static final String TOPIC = "accounts";
    private static final ByteString KEY = ByteString.copyFromUtf8("a");
    private static final AtomicInteger CALLS_BY_GRPC = new AtomicInteger();
    private static final CommitOffsetsRequest COMMIT =
            CommitOffsetsRequest.newBuilder().setGroup("billing").build();

    /** One call of each method that the stream carries. */
    private static final List<Consumer<Channel>> CALLS = List.of(
            CallStreamAccessIT::latest,
            channel -> KeyServiceGrpc.newBlockingStub(channel)
                    .history(HistoryRequest.newBuilder()
                            .setTopic(TOPIC)
                            .setKey(KEY)
                            .build()),
            channel -> append(channel, KEY, 1),
            channel -> QueueServiceGrpc.newBlockingStub(channel).receive(receiveRequest("billing")),
            channel -> QueueServiceGrpc.newBlockingStub(channel)
                    .acknowledge(
                            AcknowledgeRequest.newBuilder().setGroup("billing").build()),
            channel -> GroupServiceGrpc.newBlockingStub(channel).commitOffsets(COMMIT),
            channel -> TransactionServiceGrpc.newBlockingStub(channel)
                    .addOffsets(
                            AddOffsetsRequest.newBuilder().setOffsets(COMMIT).build()),
            channel -> TransactionServiceGrpc.newBlockingStub(channel)
                    .endTransaction(EndTransactionRequest.newBuilder()
                            .setOwner(TransactionOwner.newBuilder().setTransactionalId("cashier"))
                            .build()));

    private static SecuredKafka broker;
    private static EventLoopGroup loops;
    private static DirectChannel direct;
    private static Channel stream;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        broker = new SecuredKafka(directory);
        loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        var address = new InetSocketAddress(
                TestCertificates.HOST, broker.cluster.brokers().node(1).ports().client());
        Path authorities = new TestCertificates(directory.resolve("tls")).authorities();
        var trust = TlsChannelCredentials.newBuilder().trustManager(authorities.toFile());
        direct = new DirectChannel(
                new Dialler(loops, ByteBufAllocator.DEFAULT, 30_000, Runnable::run),
                () -> List.of(address),
                NettyChannelBuilder.forAddress(TestCertificates.HOST, address.getPort(), trust.build())
                        .intercept(new Counting())
                        .build(),
                ClientTls.of(new TlsFiles(null, null, authorities)).to(TestCertificates.HOST, address.getPort()));
        stream = new CallStreamChannel(direct, new CallStreamChannel.Settings(new Metadata(), loops, (_, _) -> false));
        new RawClient(broker.channel()).createTopic(TOPIC, 1, 1, Map.of("key.index", "true"));
        soon(() -> {
            CALLS_BY_GRPC.set(0);
            latest(as(TestUsers.ADMIN_SECRET));
            assertThat(CALLS_BY_GRPC).hasValue(0);
        });
    }

    private static final class Counting implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            CALLS_BY_GRPC.incrementAndGet();
            return next.newCall(method, options);
        }
    }

    @AfterAll
    static void stop() throws InterruptedException {
        direct.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
        broker.close();
    }

    @Test
    void shouldRefuseEachMethodAsGrpcDoes() throws Exception {
        String token = broker.user("stranger");

        try (var trail = new AuditTrail()) {
            assertThat(outcome(CallStreamAccessIT::latest, as(token))).startsWith("PERMISSION_DENIED");
            soon(() -> assertThat(trail.lines())
                    .anyMatch(line -> line.startsWith("stranger refused Latest topic:accounts")));
        }
        for (Consumer<Channel> call : CALLS) {
            assertThat(outcome(call, stream)).startsWith("UNAUTHENTICATED");
            assertThat(outcome(call, as(token)))
                    .startsWith("PERMISSION_DENIED")
                    .isEqualTo(outcome(call, broker.channel(token)));
        }
        assertThat(outcome(CallStreamAccessIT::latest, as("wrong")))
                .startsWith("UNAUTHENTICATED")
                .isEqualTo(outcome(CallStreamAccessIT::latest, broker.channel("wrong")));
    }

    @Test
    void shouldApplyARemovedAclToTheNextCall() {
        Channel reader = as(broker.user("reader"));
        ChangeRulesRequest rule = allow("reader", Operation.OPERATION_READ, ResourceType.RESOURCE_TYPE_TOPIC, TOPIC);
        assertThat(outcome(CallStreamAccessIT::latest, reader)).isEqualTo("OK");
        assertThat(outcome(channel -> append(channel, KEY, 1), reader)).startsWith("PERMISSION_DENIED");

        broker.access().removeRules(rule);

        assertThat(outcome(CallStreamAccessIT::latest, reader)).startsWith("PERMISSION_DENIED");
    }

    @Test
    void shouldEndOnlyTheWaitingCallOfARevokedCredential() {
        Channel worker = as(broker.user("worker"));
        new RawClient(broker.channel()).createTopic("jobs", 1, 1);
        allow("worker", Operation.OPERATION_READ, ResourceType.RESOURCE_TYPE_TOPIC, "jobs");
        allow("worker", Operation.OPERATION_READ, ResourceType.RESOURCE_TYPE_GROUP, "workers");
        var waiting = new CompletableFuture<Void>();
        QueueServiceGrpc.newStub(worker).receive(receiveRequest("workers"), new StreamObserver<>() {
            @Override
            public void onNext(ReceiveResponse response) {}

            @Override
            public void onError(Throwable failure) {
                waiting.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                waiting.complete(null);
            }
        });
        assertThat(outcome(CallStreamAccessIT::latest, as(TestUsers.ADMIN_SECRET)))
                .isEqualTo("OK");
        assertThat(waiting).isNotDone();

        broker.access()
                .deleteUser(DeleteUserRequest.newBuilder().setName("worker").build());

        assertThat(waiting).failsWithin(40, TimeUnit.SECONDS);
        assertThat(Status.fromThrowable(waiting.exceptionNow()).getCode())
                .isIn(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED);
        assertThat(outcome(CallStreamAccessIT::latest, worker)).startsWith("UNAUTHENTICATED");
        assertThat(outcome(CallStreamAccessIT::latest, as(TestUsers.ADMIN_SECRET)))
                .isEqualTo("OK");
    }

    @Test
    void shouldApplyTheQuotaWithinTheDeadline() {
        Channel writer = as(broker.user("writer"));
        allow("writer", Operation.OPERATION_ALL, ResourceType.RESOURCE_TYPE_TOPIC, TOPIC);
        var quota = UserQuota.newBuilder().setUser("writer").setProduceBytesPerSecond(1_024);
        broker.access().setQuota(SetQuotaRequest.newBuilder().setQuota(quota).build());

        assertThat(outcome(channel -> append(channel, ByteString.copyFromUtf8("b"), 60_000), writer))
                .isEqualTo("OK");
        assertThat(outcome(channel -> append(channel, ByteString.copyFromUtf8("c"), 1), writer))
                .startsWith("RESOURCE_EXHAUSTED")
                .contains("produce");
    }

    @Test
    void shouldCheckARequestBeforeItIsParsed() {
        // The bytes of this topic are not UTF-8.
        var method = KeyServiceGrpc.getLatestMethod().toBuilder(
                        ProtoUtils.marshaller(BytesValue.getDefaultInstance()),
                        KeyServiceGrpc.getLatestMethod().getResponseMarshaller())
                .build();
        Consumer<Channel> call = channel -> ClientCalls.blockingUnaryCall(
                channel, method, CallOptions.DEFAULT, BytesValue.of(ByteString.copyFrom(new byte[] {-1})));

        assertThat(outcome(call, as(TestUsers.ADMIN_SECRET)))
                .contains("not a valid LatestRequest")
                .isEqualTo(outcome(call, broker.channel()));
    }

    private static ChangeRulesRequest allow(String user, Operation operation, ResourceType type, String resource) {
        var request = ChangeRulesRequest.newBuilder()
                .addRules(AccessRule.newBuilder()
                        .setUser(user)
                        .setPermission(Permission.PERMISSION_ALLOW)
                        .setOperation(operation)
                        .setResourceType(type)
                        .setPatternType(PatternType.PATTERN_TYPE_LITERAL)
                        .setResourceName(resource))
                .build();
        broker.access().addRules(request);
        return request;
    }

    private static Channel as(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(stream, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void latest(Channel channel) {
        KeyServiceGrpc.newBlockingStub(channel)
                .latest(LatestRequest.newBuilder().setTopic(TOPIC).setKey(KEY).build());
    }

    private static void append(Channel channel, ByteString key, int bytes) {
        KeyServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .append(KeyAppendRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setKey(key)
                        .setAbsent(true)
                        .addRecords(Record.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                        .build());
    }

    private static ReceiveRequest receiveRequest(String group) {
        return ReceiveRequest.newBuilder()
                .setGroup(group)
                .addTopics("jobs")
                .setMaxRecords(1)
                .setWaitMillis(30_000)
                .build();
    }

    /** The status with its details. Fails if the call has left the stream. */
    private static String outcome(Consumer<Channel> call, Channel channel) {
        try {
            call.accept(channel);
            return "OK";
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() + " " + StatusProto.fromThrowable(e);
        } finally {
            assertThat(CALLS_BY_GRPC).hasValue(0);
        }
    }
}
