package io.thalweg.broker.net;

import io.grpc.BindableService;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.net.tls.TlsAcceptor;
import io.thalweg.stream.CallStreams;
import io.thalweg.stream.StreamPort;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Opens gRPC ports with the settings that all of them share. They bound what a connection can make the broker hold, and
 * let go of connections whose other end is gone, silent from the start, or idle; no sound client meets them.
 */
public final class GrpcPorts {

    private static final int MOST_MESSAGE_BYTES = 16 << 20;
    /** Room for a token of 16 KiB and the other headers. */
    private static final int MAX_HEADER_BYTES = 20 << 10;

    private static final int MOST_CALLS = 1_000;
    private static final int MOST_RESETS = 2_000;
    private static final int RESET_WINDOW_SECONDS = 10;
    private static final long HANDSHAKE_SECONDS = 10;
    private static final long IDLE_MINUTES = 10;

    // Clients ping every 10 s; half of it leaves room for pings that bunch up on the way.
    private static final long SHORTEST_PING_SECONDS = 5;
    private static final long PING_SECONDS = 60;
    private static final long PONG_SECONDS = 30;

    private GrpcPorts() {}

    /**
     * One port.
     *
     * @param bind where it listens
     * @param connections counts its connections and bounds them
     * @param windowBytes what a stream may send before it is read; this much of every stream that is not read lies in
     *     direct memory, as gRPC refills the connection's own window at once. Only {@link ReceiveWindows} enlarges
     *     it: gRPC would do so the longer an answer takes, and ping for that all the time
     * @param mostUnfinishedBytes how much messages may hold that are not whole, all together
     * @param executor runs the handlers of all calls but the data path's streams; they never block for long
     * @param tls null for plaintext
     * @param clients null for the peer port
     */
    public record Port(
            HostPort bind,
            ConnectionBound connections,
            int windowBytes,
            long mostUnfinishedBytes,
            Executor executor,
            @Nullable TlsAcceptor tls,
            @Nullable ClientConnections clients) {}

    /**
     * Opens a port.
     *
     * @param interceptors outermost first
     * @throws IOException when the port cannot be bound
     */
    public static Server open(
            Port port, EventLoops loops, List<BindableService> services, List<ServerInterceptor> interceptors)
            throws IOException {
        return open(port, loops, services, interceptors, System::nanoTime);
    }

    static Server open(
            Port port,
            EventLoops loops,
            List<BindableService> services,
            List<ServerInterceptor> interceptors,
            LongSupplier nanos)
            throws IOException {
        ConnectionBound bound = port.connections();
        UnfinishedMessages unfinished = new UnfinishedMessages(port.mostUnfinishedBytes(), bound::close);
        List<ServerInterceptor> lastFirst = new ArrayList<>(interceptors);
        Collections.reverse(lastFirst);
        lastFirst.add(unfinished);
        ClientConnections clients = port.clients();
        if (clients != null) {
            bound.onRegistered(clients::watch);
            var windows = new ReceiveWindows(port.windowBytes(), port.mostUnfinishedBytes() / 2, unfinished, nanos);
            bound.onRegistered(windows::watch);
            lastFirst.add(0, windows);
            lastFirst.add(clients);
        }
        RequestMemory memory = clients == null ? RequestMemory.forPeers() : clients.requestMemory();
        List<BindableService> bounded = bounded(services, lastFirst, memory);
        List<BindableService> direct = new ArrayList<>(bounded);
        Set<String> directMethods = new HashSet<>(CallThreads.ON_EVENT_LOOP);
        if (clients == null) {
            direct.addAll(bounded(List.of(ProbeStream.responder()), lastFirst, memory));
            directMethods.add(ProbeStream.METHOD.getFullMethodName());
        } else {
            direct.add(() ->
                    ServerInterceptors.intercept(CallStreams.serve(bounded, CallThreads.ON_CALL_STREAM), unfinished));
            directMethods.add(CallStreams.METHOD_NAME);
        }
        StreamPort directStreams = new StreamPort(direct, directMethods, List.of(), unfinished);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address(port.bind()))
                .bossEventLoopGroup(loops.group())
                .workerEventLoopGroup(loops.group())
                .channelFactory(() -> EventLoops.listening(bound, directStreams, port.tls()))
                .withChildOption(ChannelOption.ALLOCATOR, loops.memory())
                .executor(port.executor())
                .callExecutor(new CallThreads())
                .maxInboundMessageSize(MOST_MESSAGE_BYTES)
                .maxInboundMetadataSize(MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(MOST_CALLS)
                .maxRstFramesPerWindow(MOST_RESETS, RESET_WINDOW_SECONDS)
                .flowControlWindow(port.windowBytes())
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PONG_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(SHORTEST_PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addStreamTracerFactory(unfinished);
        if (clients != null) {
            builder.addStreamTracerFactory(clients);
            builder.decompressorRegistry(
                    DecompressorRegistry.getDefaultInstance().with(new Deflate(), true));
        }
        bounded.forEach(builder::addService);
        return builder.build().start();
    }

    /** The interceptors need parsed requests, so the bound goes around them. */
    private static List<BindableService> bounded(
            List<BindableService> services, List<ServerInterceptor> lastFirst, RequestMemory memory) {
        return services.stream()
                .map(service -> memory.bound(ServerInterceptors.intercept(service, lastFirst)))
                .<BindableService>map(definition -> () -> definition)
                .toList();
    }

    /** The clients that build on gRPC's C core offer it besides gzip. gRPC limits the decompressed size. */
    private static final class Deflate implements Decompressor {
        @Override
        public String getMessageEncoding() {
            return "deflate";
        }

        @Override
        public InputStream decompress(InputStream compressed) {
            return new InflaterInputStream(compressed);
        }
    }

    /** Returns the socket address of a bind setting; {@code *} is every address. */
    public static InetSocketAddress address(HostPort bind) {
        return bind.host().equals("*")
                ? new InetSocketAddress(bind.port())
                : new InetSocketAddress(bind.host(), bind.port());
    }
}
