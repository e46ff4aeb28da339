package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.thalweg.proto.v1.CallStreamRequest;
import io.thalweg.proto.v1.CallStreamResponse;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.StreamHeader;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both ends of a call stream over loopback, with a service whose calls the test answers. */
@Timeout(60)
final class CallStreamsTest {
    private static final MethodDescriptor<LatestRequest, LatestResponse> LATEST = KeyServiceGrpc.getLatestMethod();
    private static final Metadata.Key<String> NOTE = Metadata.Key.of("note", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> CLIENT = Metadata.Key.of("client", Metadata.ASCII_STRING_MARSHALLER);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    private final BlockingQueue<Served> served = new LinkedBlockingQueue<>();
    private final List<Server> servers = new ArrayList<>();
    private final List<DirectChannel> channels = new ArrayList<>();

    private record Served(
            ServerCall<LatestRequest, LatestResponse> call,
            Metadata headers,
            Context context,
            CompletableFuture<Void> cancelled,
            CompletableFuture<Void> completed) {
        boolean isOnStream() {
            return call instanceof AcceptedUnaryCall;
        }

        void respond(int bytes) {
            call.sendHeaders(new Metadata());
            call.sendMessage(LatestResponse.newBuilder()
                    .setTopicId(ByteString.copyFrom(new byte[bytes]))
                    .build());
            call.close(Status.OK, new Metadata());
        }
    }

    private static class Heard<A> extends ClientCall.Listener<A> {
        final BlockingQueue<A> messages = new LinkedBlockingQueue<>();
        final CompletableFuture<Status> status = new CompletableFuture<>();
        final Metadata trailers = new Metadata();

        @Override
        public void onMessage(A message) {
            messages.add(message);
        }

        @Override
        public void onClose(Status closed, Metadata received) {
            trailers.merge(received);
            status.complete(closed);
        }

        Code code() {
            return status.join().getCode();
        }
    }

    private static final class Sent extends Heard<LatestResponse> {
        final ClientCall<LatestRequest, LatestResponse> call;

        Sent(Channel channel) {
            this(channel, CallOptions.DEFAULT, 1);
        }

        Sent(Channel channel, CallOptions options, int bytes) {
            var headers = new Metadata();
            headers.put(NOTE, "of the call");
            call = channel.newCall(LATEST, options);
            call.start(this, headers);
            call.request(2);
            call.sendMessage(LatestRequest.newBuilder()
                    .setKey(ByteString.copyFrom(new byte[bytes]))
                    .build());
            call.halfClose();
        }
    }

    /** A client without the limits of ours. */
    private final class Raw extends Heard<InputStream> {
        final ClientCall<InputStream, InputStream> stream =
                direct(true).newCall(CallStreams.METHOD, CallOptions.DEFAULT);

        Raw() throws IOException, InterruptedException {
            stream.start(this, new Metadata());
            assertThat(next().getMethodsList()).containsExactly(LATEST.getFullMethodName());
        }

        void send(CallStreamRequest.Builder request) {
            stream.sendMessage(CallStreams.encode(request.build()));
        }

        CallStreamResponse next() throws IOException, InterruptedException {
            stream.request(1);
            return CallStreamResponse.parseFrom(messages.take());
        }

        Code nextCode() throws IOException, InterruptedException {
            return Status.fromCodeValue(next().getEnd().getCode()).getCode();
        }
    }

    private static CallStreamRequest.Builder request(long number) {
        return CallStreamRequest.newBuilder().setCall(number).setMethod(LATEST.getFullMethodName());
    }

    @AfterEach
    void close() throws InterruptedException {
        channels.forEach(DirectChannel::shutdownNow);
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
    }

    private ServerCall.Listener<LatestRequest> serve(ServerCall<LatestRequest, LatestResponse> call, Metadata headers) {
        var one = new Served(call, headers, Context.current(), new CompletableFuture<>(), new CompletableFuture<>());
        call.request(2);
        return new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                served.add(one);
            }

            @Override
            public void onCancel() {
                one.cancelled().complete(null);
            }

            @Override
            public void onComplete() {
                one.completed().complete(null);
            }
        };
    }

    /** @param takesCallStreams false for a server of the previous release */
    private DirectChannel direct(boolean takesCallStreams) throws IOException {
        var service = ServerServiceDefinition.builder(KeyServiceGrpc.SERVICE_NAME)
                .addMethod(LATEST, this::serve)
                .build();
        var port = new StreamPort(
                List.of(() -> CallStreams.serve(List.of(() -> service), Set.of(LATEST.getFullMethodName()))),
                takesCallStreams ? Set.of(CallStreams.METHOD_NAME) : Set.of(),
                List.of(),
                new DirectStreamsTest.Untraced());
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(() -> {
                    var socket = new NioServerSocketChannel();
                    socket.pipeline().addLast(port);
                    return socket;
                })
                .directExecutor()
                .addService(service)
                .build();
        servers.add(server.start());
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
        var grpc = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .usePlaintext()
                .directExecutor();
        var dialler = new Dialler(loops, ByteBufAllocator.DEFAULT, 30_000, Runnable::run);
        channels.add(new DirectChannel(dialler, () -> List.of(address), grpc.build()));
        return channels.getLast();
    }

    private Channel channel(boolean takesCallStreams) throws IOException {
        var headers = new Metadata();
        headers.put(CLIENT, "shop");
        return new CallStreamChannel(
                direct(takesCallStreams),
                new CallStreamChannel.Settings(headers, loops, (status, _) -> status.getCode() == Code.ABORTED));
    }

    private boolean usesStream(Channel channel) throws InterruptedException {
        var sent = new Sent(channel);
        Served call = served.take();
        call.respond(1);
        assertThat(sent.code()).isEqualTo(Code.OK);
        return call.isOnStream();
    }

    private Channel connected() throws IOException, InterruptedException {
        Channel channel = channel(true);
        int byGrpc = 0;
        while (!usesStream(channel)) {
            byGrpc++;
        }
        assertThat(byGrpc).isGreaterThanOrEqualTo(CallStreamChannel.CALLS_BEFORE_DIAL);
        return channel;
    }

    @Test
    void shouldCarryHeadersAndErrorsAndLetACallOvertakeAWaitingOne() throws Exception {
        Channel channel = connected();
        var waiting = new Sent(channel);
        Served held = served.take();

        assertThat(usesStream(channel)).isTrue();

        assertThat(waiting.status).isNotDone();
        assertThat(held.headers().get(NOTE)).isEqualTo("of the call");
        assertThat(held.headers().get(CLIENT)).isEqualTo("shop");
        var trailers = new Metadata();
        trailers.put(NOTE, "details");
        held.call().close(Status.NOT_FOUND.withDescription("gone"), trailers);
        assertThat(waiting.code()).isEqualTo(Code.NOT_FOUND);
        assertThat(waiting.status.join().getDescription()).isEqualTo("gone");
        assertThat(waiting.trailers.get(NOTE)).isEqualTo("details");
        await().until(held.context()::isCancelled);
    }

    @Test
    void shouldEndOneCallAtItsDeadlineOrCancellation() throws Exception {
        Channel channel = connected();
        var late = new Sent(channel, CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS), 1);
        Served expiring = served.take();
        var abandoned = new Sent(channel);
        Served cancelled = served.take();

        abandoned.call.cancel("enough", null);

        assertThat(abandoned.code()).isEqualTo(Code.CANCELLED);
        assertThat(late.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
        assertThat(expiring.context().getDeadline()).isNotNull();
        expiring.cancelled().join();
        cancelled.cancelled().join();
        assertThat(cancelled.call().isCancelled()).isTrue();
        assertThat(usesStream(channel)).isTrue();
    }

    @Test
    void shouldLeaveLargeAndSurplusRequestsToGrpcAndSurviveAnOversizedResponse() throws Exception {
        Channel channel = connected();
        var large = new Sent(channel, CallOptions.DEFAULT, CallStreams.MAX_REQUEST_BYTES);
        Served byGrpc = served.take();
        byGrpc.respond(1);
        assertThat(byGrpc.isOnStream()).isFalse();
        assertThat(large.code()).isEqualTo(Code.OK);

        var oversized = new Sent(channel);
        served.take().respond(FrameReader.MOST_BYTES);
        assertThat(oversized.status.join().getDescription()).contains("exceeds maximum size");

        List<Sent> open = IntStream.range(0, DialledCalls.MAX_OPEN_CALLS)
                .mapToObj(_ -> new Sent(channel))
                .toList();
        await().until(() -> served.size() == open.size());
        assertThat(served).allMatch(Served::isOnStream);
        served.clear();
        assertThat(usesStream(channel)).isFalse();
    }

    @Test
    void shouldUseGrpcWithAServerThatTakesNoCallStreams() throws Exception {
        Channel channel = channel(false);

        for (int call = 0; call < 100; call++) {
            assertThat(usesStream(channel)).isFalse();
        }
    }

    @Test
    void shouldLeaveAStreamThatTheCallerMayNotUse() throws Exception {
        Channel channel = connected();
        var refused = new Sent(channel);

        served.take().call().close(Status.ABORTED, new Metadata());

        assertThat(refused.code()).isEqualTo(Code.ABORTED);
        assertThat(usesStream(channel)).isFalse();
    }

    @Test
    void shouldFinishOpenCallsWhenTheServerShutsDown() throws Exception {
        Channel channel = connected();
        var open = new Sent(channel);
        Served held = served.take();

        servers.getFirst().shutdown();
        await().until(() -> !(channel.newCall(LATEST, CallOptions.DEFAULT) instanceof DialledUnaryCall));
        held.respond(1);

        assertThat(open.code()).isEqualTo(Code.OK);
        assertThat(open.messages).hasSize(1);
        assertThat(servers.getFirst().awaitTermination(20, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void shouldReportABrokenStreamLikeABrokenConnection() throws Exception {
        var open = new Sent(connected());
        Served held = served.take();

        servers.getFirst().shutdownNow();

        assertThat(open.code()).isEqualTo(Code.UNAVAILABLE);
        assertThat(open.status.join().getCause()).isNull();
        held.cancelled().join();
    }

    @Test
    void shouldRefuseOtherMethodsAndSurplusCallsAndEnforceDeadlines() throws Exception {
        var raw = new Raw();
        raw.send(request(1).setMethod(KeyServiceGrpc.getAppendMethod().getFullMethodName()));
        assertThat(raw.nextCode()).isEqualTo(Code.UNIMPLEMENTED);
        raw.send(request(1).setTimeoutNanos(1_000_000));
        assertThat(raw.nextCode()).isEqualTo(Code.DEADLINE_EXCEEDED);
        served.clear();

        IntStream.rangeClosed(0, CallStreams.MAX_OPEN_CALLS).forEach(call -> raw.send(request(call + 1L)));

        assertThat(raw.nextCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(served).hasSize(CallStreams.MAX_OPEN_CALLS);
    }

    @Test
    void shouldEndAStreamThatBreaksTheProtocol() throws Exception {
        var header = StreamHeader.newBuilder().setName("note").setValue(ByteString.copyFromUtf8("x".repeat(21 << 10)));
        for (var bad : List.of(
                request(1),
                request(2).addHeaders(header),
                request(2).addHeaders(StreamHeader.newBuilder().setName("not a name")),
                request(2).setMessage(ByteString.copyFrom(new byte[CallStreams.MAX_REQUEST_BYTES])))) {
            var raw = new Raw();
            raw.send(request(1));
            Served held = served.take();

            raw.send(bad);

            assertThat(raw.code()).isIn(Code.INVALID_ARGUMENT, Code.UNAVAILABLE);
            held.cancelled().join();
            assertThat(served).isEmpty();
        }
    }

    @Test
    void shouldEndAStreamThatKeepsCancelling() throws Exception {
        var raw = new Raw();

        for (int call = 0; call <= AcceptedCalls.MAX_CANCELLATIONS; call++) {
            raw.send(request(1));
            raw.send(CallStreamRequest.newBuilder().setCall(1).setCancel(true));
        }

        assertThat(raw.code()).isEqualTo(Code.RESOURCE_EXHAUSTED);
    }

    @Test
    void shouldCheckNoFurtherCredentialAfterManyBadOnes() throws Exception {
        var raw = new Raw();
        for (int call = 1; call <= AcceptedCalls.MAX_REJECTIONS; call++) {
            raw.send(request(call));
            served.take().call().close(Status.UNAUTHENTICATED, new Metadata());
            assertThat(raw.nextCode()).isEqualTo(Code.UNAUTHENTICATED);
        }
        assertThat(raw.next().getDraining()).isTrue();

        raw.send(request(AcceptedCalls.MAX_REJECTIONS + 1L));

        assertThat(raw.nextCode()).isEqualTo(Code.RESOURCE_EXHAUSTED);
        assertThat(served).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCompleteACallOnlyOnceItsLargeResponseHasLeft(boolean reads) throws Exception {
        var raw = new Raw();
        int large = 8;
        IntStream.rangeClosed(1, large + 1).forEach(call -> raw.send(request(call)));
        await().until(() -> served.size() == large + 1);
        Served small = served.take();
        List<Served> calls = List.copyOf(served);
        calls.forEach(call -> call.respond(8 << 20));
        small.respond(1);

        // The event loop completes calls in order.
        small.completed().join();
        assertThat(calls.getLast().completed()).isNotDone();

        if (reads) {
            raw.stream.request(large + 1);
        } else {
            raw.stream.cancel("gone", null);
        }
        await().until(() -> calls.stream().allMatch(call -> call.completed().isDone()));
    }

    @Test
    void shouldReadNoRequestWhileResponsesAreUnread() throws Exception {
        var raw = new Raw();
        int answered = 8;
        IntStream.rangeClosed(1, answered).forEach(call -> raw.send(request(call)));
        await().until(() -> served.size() == answered);
        served.forEach(call -> call.respond(8 << 20));
        served.clear();

        // The server has already asked for one more.
        raw.send(request(answered + 1L));
        raw.send(request(answered + 2L));
        served.take();
        assertThat(served.poll(300, TimeUnit.MILLISECONDS)).isNull();

        raw.stream.request(answered);
        assertThat(served.take().isOnStream()).isTrue();
    }
}
