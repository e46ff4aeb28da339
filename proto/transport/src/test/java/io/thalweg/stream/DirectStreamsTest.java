package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchCredit;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls through a port that takes direct streams, and through others, over loopback. */
@Timeout(60)
final class DirectStreamsTest {
    private static final int BATCH_BYTES = 256 << 10;
    private static final String METHOD = FetchServiceGrpc.getFetchStreamMethod().getFullMethodName();
    private static final Context.Key<String> CALLER = Context.key("caller");
    private static final Metadata.Key<String> NOTE = Metadata.Key.of("note", Metadata.ASCII_STRING_MARSHALLER);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Pushing service = new Pushing();
    private final List<Server> servers = new ArrayList<>();
    private final List<ManagedChannel> channels = new ArrayList<>();

    /** Remembers what it hears. */
    private static class Heard<T> implements StreamObserver<T> {
        private final List<T> received = new CopyOnWriteArrayList<>();
        private final CompletableFuture<Status> status = new CompletableFuture<>();
        private volatile @Nullable Metadata trailers;

        @Override
        public void onNext(T message) {
            received.add(message);
        }

        @Override
        public void onError(Throwable reason) {
            trailers = Status.trailersFromThrowable(reason);
            status.complete(Status.fromThrowable(reason));
        }

        @Override
        public void onCompleted() {
            status.complete(Status.OK);
        }

        Status.Code ended() {
            return status.orTimeout(10, TimeUnit.SECONDS).join().getCode();
        }
    }

    /** Answers each credit with so many batches, and a refused one with an error. */
    private static final class Pushing extends FetchServiceGrpc.FetchServiceImplBase {
        private final List<Heard<FetchCommand>> streams = new CopyOnWriteArrayList<>();
        private final List<String> callers = new CopyOnWriteArrayList<>();
        private final CompletableFuture<ServerCallStreamObserver<FetchEvent>> paused = new CompletableFuture<>();
        private volatile boolean readsOn = true;

        @Override
        public StreamObserver<FetchCommand> fetchStream(StreamObserver<FetchEvent> client) {
            callers.add(CALLER.get());
            var call = (ServerCallStreamObserver<FetchEvent>) client;
            if (!readsOn) {
                call.disableAutoRequest();
                paused.complete(call);
            }
            Heard<FetchCommand> heard = new Heard<>() {
                @Override
                public void onNext(FetchCommand message) {
                    super.onNext(message);
                    if (message.getCredit().getBytes() < 0) {
                        Metadata trailers = new Metadata();
                        trailers.put(NOTE, "less than none");
                        client.onError(Status.INVALID_ARGUMENT
                                .withDescription("a credit below 0")
                                .asRuntimeException(trailers));
                        return;
                    }
                    for (int number = 0; number < message.getCredit().getBytes(); number++) {
                        client.onNext(batch(number));
                    }
                }

                @Override
                public void onCompleted() {
                    super.onCompleted();
                    client.onCompleted();
                }
            };
            streams.add(heard);
            return heard;
        }

        @Override
        public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> client) {
            client.onNext(ListOffsetsResponse.newBuilder().setOffset(7).build());
            client.onCompleted();
        }
    }

    /** Puts the caller's address into the context, like a server's own interceptors. */
    private static final class Callers implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var remote = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            Context context = Context.current().withValue(CALLER, remote == null ? "nobody" : remote.getHostString());
            return Contexts.interceptCall(context, call, headers, next);
        }
    }

    static final class Untraced extends ServerStreamTracer.Factory {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new ServerStreamTracer() {};
        }
    }

    @AfterEach
    void close() throws InterruptedException {
        channels.forEach(ManagedChannel::shutdownNow);
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
    }

    private int listen(boolean direct) throws IOException {
        return listen(direct, 60_000);
    }

    private int listen(boolean direct, long handshakeMillis) throws IOException {
        StreamPort port = new StreamPort(List.of(service), Set.of(METHOD), List.of(new Callers()), new Untraced());
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(() -> {
                    NioServerSocketChannel socket = new NioServerSocketChannel();
                    if (direct) {
                        socket.pipeline().addLast(port);
                    }
                    return socket;
                })
                .directExecutor()
                .handshakeTimeout(handshakeMillis, TimeUnit.MILLISECONDS)
                .intercept(new Callers())
                .addService(service)
                .build()
                .start();
        servers.add(server);
        return server.getPort();
    }

    private ManagedChannel channel(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        ManagedChannel grpc = NettyChannelBuilder.forAddress(address)
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .usePlaintext()
                .directExecutor()
                .maxInboundMessageSize(1 << 20)
                .build();
        Dialler dialler = new Dialler(loops, ByteBufAllocator.DEFAULT, 30_000, Runnable::run);
        ManagedChannel channel = new DirectChannel(dialler, () -> List.of(address), grpc);
        channels.add(channel);
        return channel;
    }

    private static StreamObserver<FetchCommand> open(ManagedChannel channel, StreamObserver<FetchEvent> heard) {
        return FetchServiceGrpc.newStub(channel).fetchStream(heard);
    }

    private static FetchEvent batch(int number) {
        byte[] bytes = new byte[BATCH_BYTES + number];
        new Random(number).nextBytes(bytes);
        return FetchEvent.newBuilder()
                .setSubscription(number)
                .setData(FetchResponse.newBuilder().setBatches(ByteString.copyFrom(bytes)))
                .build();
    }

    private static FetchCommand credit(long batches) {
        return FetchCommand.newBuilder()
                .setCredit(FetchCredit.newBuilder().setBytes(batches))
                .build();
    }

    private static void assertCarriesAll(Heard<FetchEvent> heard, int count) {
        await().until(() -> heard.received.size() == count);
        for (int number = 0; number < count; number++) {
            assertThat(heard.received.get(number)).isEqualTo(batch(number));
        }
    }

    @Test
    void shouldCarryEveryMessageInOrderWithoutHttp2() throws IOException {
        int port = listen(true);
        Heard<FetchEvent> heard = new Heard<>();
        ManagedChannel channel = channel(port);

        StreamObserver<FetchCommand> commands = open(channel, heard);
        commands.onNext(credit(30));

        assertCarriesAll(heard, 30);
        assertThat(service.callers).containsExactly("127.0.0.1");
        assertThat(((DirectChannel) channel).grpc().getState(false)).hasToString("IDLE");
        commands.onCompleted();
        assertThat(heard.ended()).isEqualTo(Status.Code.OK);
        assertThat(service.streams.get(0).ended()).isEqualTo(Status.Code.OK);
    }

    @Test
    void shouldReceiveLargeMessagesIntoAnArenaAndFreeThem() throws IOException {
        FrameArena arena = new FrameArena(1 << 20);
        List<Long> usedBytes = new CopyOnWriteArrayList<>();
        Heard<FetchEvent> heard = new Heard<>() {
            @Override
            public void onNext(FetchEvent message) {
                usedBytes.add(arena.usedBytes());
                super.onNext(message);
            }
        };

        FetchServiceGrpc.newStub(channel(listen(true)))
                .withOption(FrameArena.OPTION, arena)
                .fetchStream(heard)
                .onNext(credit(30));

        assertCarriesAll(heard, 30);
        assertThat(usedBytes).allMatch(bytes -> bytes > BATCH_BYTES);
        await().until(() -> arena.usedBytes() == 0);
    }

    @Test
    void shouldLeaveOtherCallsOfThePortToGrpc() throws IOException {
        ManagedChannel grpc = ((DirectChannel) channel(listen(true))).grpc();

        ListOffsetsResponse answer =
                FetchServiceGrpc.newBlockingStub(grpc).listOffsets(ListOffsetsRequest.getDefaultInstance());

        assertThat(answer.getOffset()).isEqualTo(7);
    }

    @Test
    void shouldCallByGrpcWhereNoDirectStreamIsTaken() throws IOException {
        Heard<FetchEvent> heard = new Heard<>();

        open(channel(listen(false)), heard).onNext(credit(10));

        assertCarriesAll(heard, 10);
    }

    @Test
    void shouldStayDirectAfterACallIsCancelledBeforeTheGreeting() throws Exception {
        assertThat(callAfterMissingGreeting(true)).isInstanceOf(DirectCall.class);
    }

    @Test
    void shouldUseGrpcAfterTheServerClosesWithoutAGreeting() throws Exception {
        assertThat(callAfterMissingGreeting(false)).isNotInstanceOf(DirectCall.class);
    }

    /** Returns the call that follows one whose connection the client or the server has closed before the greeting. */
    private ClientCall<?, ?> callAfterMissingGreeting(boolean cancelled) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            ManagedChannel channel = channel(silent.getLocalPort());
            StreamObserver<FetchCommand> commands = open(channel, new Heard<>());
            try (Socket accepted = silent.accept()) {
                assertThat(accepted.getInputStream().readNBytes(Frame.GREETING.length))
                        .isEqualTo(Frame.GREETING);
                if (cancelled) {
                    commands.onError(new CancellationException());
                } else {
                    accepted.shutdownOutput();
                }
                assertThat(accepted.getInputStream().read()).isEqualTo(-1);
            }
            // The task that closes the socket queues another, which tells the call.
            loops.submit(() -> {}).sync();
            loops.submit(() -> {}).sync();
            return channel.newCall(FetchServiceGrpc.getFetchStreamMethod(), CallOptions.DEFAULT);
        }
    }

    @Test
    void shouldSayThatNobodyListens() throws IOException {
        int port;
        try (ServerSocket gone = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            port = gone.getLocalPort();
        }
        Heard<FetchEvent> heard = new Heard<>();

        open(channel(port), heard);

        assertThat(heard.ended()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void shouldTellWhyTheServiceHasEndedTheStream() throws IOException {
        Heard<FetchEvent> heard = new Heard<>();

        open(channel(listen(true)), heard).onNext(credit(-1));

        assertThat(heard.ended()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(heard.status.join().getDescription()).isEqualTo("a credit below 0");
        assertThat(heard.trailers).isNotNull();
        assertThat(heard.trailers.get(NOTE)).isEqualTo("less than none");
    }

    @Test
    void shouldTellTheServiceThatTheClientIsGone() throws IOException {
        ManagedChannel channel = channel(listen(true));
        Heard<FetchEvent> heard = new Heard<>();
        open(channel, heard).onNext(credit(1));
        await().until(() -> heard.received.size() == 1);

        channel.shutdownNow();

        assertThat(service.streams.get(0).ended()).isEqualTo(Status.Code.CANCELLED);
        assertThat(heard.ended()).isEqualTo(Status.Code.CANCELLED);
    }

    @Test
    void shouldNotReadMoreThanTheServiceAsksFor() throws Exception {
        service.readsOn = false;
        int port = listen(true);
        StreamObserver<FetchCommand> commands = open(channel(port), new Heard<>());
        await().until(() -> !service.streams.isEmpty());

        for (int i = 0; i < 100; i++) {
            commands.onNext(credit(0));
        }
        List<FetchCommand> received = service.streams.get(0).received;
        await().during(Duration.ofMillis(200)).until(received::isEmpty);
        service.paused.join().request(40);
        await().until(() -> received.size() >= 40);

        assertThat(received).hasSize(40);
        service.paused.join().request(60);
        await().until(() -> received.size() == 100);
    }

    @Test
    void shouldCloseAConnectionThatAnnouncesTooMuch() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), listen(true))) {
            socket.getOutputStream().write(Frame.GREETING);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4).putInt(1 << 30).array());

            assertThat(socket.getInputStream().readNBytes(Frame.GREETING.length))
                    .isEqualTo(Frame.GREETING);
            assertThat(socket.getInputStream().readAllBytes()).isEmpty();
        }
    }

    @Test
    void shouldOutliveTheHandshakeTimeoutOfGrpc() throws IOException {
        int port = listen(true, 1_000);
        var greeted = new CompletableFuture<Boolean>();
        loops.execute(greeted::join); // the timeout begins when the port accepts
        try (Socket direct = new Socket(InetAddress.getLoopbackAddress(), port)) {
            direct.getOutputStream().write(Frame.GREETING);
            greeted.complete(true);
            assertThat(direct.getInputStream().readNBytes(Frame.GREETING.length))
                    .isEqualTo(Frame.GREETING);
            try (Socket later = new Socket(InetAddress.getLoopbackAddress(), port)) {
                later.getOutputStream().write('P');
                later.getInputStream().readAllBytes();
            }

            byte[] ping = {(byte) 0x80, 0, 0, 0};
            direct.getOutputStream().write(ping);
            assertThat(direct.getInputStream().readNBytes(ping.length)).isEqualTo(ping);
        }
    }

    @Test
    void shouldEndWithThePort() throws Exception {
        Heard<FetchEvent> heard = new Heard<>();
        open(channel(listen(true)), heard).onNext(credit(1));
        await().until(() -> heard.received.size() == 1);

        assertThat(servers.get(0).shutdownNow().awaitTermination(10, TimeUnit.SECONDS))
                .isTrue();

        assertThat(heard.ended()).isEqualTo(Status.Code.UNAVAILABLE);
    }
}
