package io.thalweg.client.internal.rpc;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.rpc.security.ChannelSecurity;
import io.thalweg.client.internal.runtime.cluster.Shared;
import io.thalweg.client.internal.runtime.port.Attempts;
import io.thalweg.stream.CallStreamChannel;
import io.thalweg.stream.Dialler;
import io.thalweg.stream.DirectChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * One channel per broker. A client uses one event loop for every four CPUs, from one to four, and as many for its
 * fetches. It shares them with other clients. Calls run their callbacks on these threads, so they must return at once.
 */
final class Channels {
    private static final int MAX_MESSAGE_BYTES = 16 << 20;
    /**
     * Of a stream: what may come before it is read. Fixed, as gRPC would otherwise ping to find how large it should be.
     */
    private static final int WINDOW_BYTES = 16 << 20;

    /** The address of a host that is gone may not even refuse; then its name is looked up again. */
    private static final int CONNECT_MILLIS = 2_000;

    private static final long CLOSE_SECONDS = 2;
    private static final long CLOSE_CHECK_MILLIS = 10;
    private static final Metadata.Key<String> CLIENT_ID =
            Metadata.Key.of("thalweg-client-id", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> ATTEMPT =
            Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER);

    private static final int CPUS = Runtime.getRuntime().availableProcessors();
    private static final Shared<EventLoopGroup> LOOPS = sharedLoops("thalweg-net");
    /** On the same loops, every send and heartbeat would wait behind the responses of busy consumers. */
    private static final Shared<EventLoopGroup> FETCH_LOOPS = sharedLoops("thalweg-net-fetch");

    private final Map<BrokerAddress, Link> channels = new ConcurrentHashMap<>();
    private final Map<BrokerAddress, DirectChannel> streams = new ConcurrentHashMap<>();
    private final Map<BrokerAddress, DirectChannel> fetches = new ConcurrentHashMap<>();
    private final Map<BrokerAddress, Channel> callStreams = new ConcurrentHashMap<>();
    /** The newest socket of each gRPC channel. gRPC's own state does not tell a TCP connect from a handshake. */
    private final Map<BrokerAddress, NioSocketChannel> sockets = new ConcurrentHashMap<>();

    private final Dialler dialler;
    private final Dialler fetchDialler;
    private final ClientInterceptor identify;
    private final CallStreamChannel.Settings callSettings;
    private final Shared<EventLoopGroup>.Lease lease = LOOPS.acquire();
    private final EventLoopGroup loops = lease.get();
    private final Shared<EventLoopGroup>.Lease fetchLease = FETCH_LOOPS.acquire();
    private final CountDownLatch released = new CountDownLatch(1);
    private final String clientId;
    private final ChannelSecurity security;
    private final boolean useProxy;
    private volatile boolean closed;
    private volatile List<EventLoopGroup> stoppedLoops = List.of();

    /** @param credentials go around the channel, so that direct streams have them too */
    private record Link(ManagedChannel grpc, List<ClientInterceptor> credentials, ProxyRoute route) {}

    Channels(String clientId, ChannelSecurity security, boolean useProxy) {
        this.security = security;
        this.useProxy = useProxy;
        this.dialler = new Dialler(loops, ByteBufAllocator.DEFAULT, CONNECT_MILLIS, Channels::lookUp);
        this.fetchDialler = new Dialler(fetchLease.get(), ByteBufAllocator.DEFAULT, CONNECT_MILLIS, Channels::lookUp);
        Metadata headers = new Metadata();
        this.clientId = clientId.replaceAll("[^\\x20-\\x7e]", "?");
        headers.put(CLIENT_ID, this.clientId);
        this.identify = MetadataUtils.newAttachHeadersInterceptor(headers);
        this.callSettings = new CallStreamChannel.Settings(headers, loops, Channels::exceedsConnectionQuota);
    }

    private static Shared<EventLoopGroup> sharedLoops(String name) {
        return new Shared<>(
                NetworkPools.groups(CPUS),
                () -> new MultiThreadIoEventLoopGroup(
                        NetworkPools.loops(CPUS), new DefaultThreadFactory(name, true), NioIoHandler.newFactory()),
                group -> group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS));
    }

    private static boolean exceedsConnectionQuota(Status status, Metadata trailers) {
        return status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                && "connections"
                        .equals(StatusMapper.toError(status.asException(trailers))
                                .details()
                                .get("quota"));
    }

    /** On a thread of its own, since it may take long; that keeps no program from its end. */
    private static void lookUp(Runnable names) {
        Thread thread = new Thread(names, "thalweg-names");
        thread.setDaemon(true);
        thread.start();
    }

    Channel to(BrokerAddress broker) {
        Link link = link(broker);
        return intercepted(link.grpc, link);
    }

    /** For frequent unary calls: they share one direct stream if the broker takes them there. */
    Channel forCalls(BrokerAddress broker) {
        DirectChannel direct = direct(broker, streams, dialler);
        return intercepted(
                callStreams.computeIfAbsent(broker, _ -> new CallStreamChannel(direct, callSettings)), link(broker));
    }

    private static Channel intercepted(Channel transport, Link link) {
        Channel channel = ClientInterceptors.intercept(
                ClientInterceptors.intercept(transport, link.credentials), new RequestLimit());
        String attempt = Attempts.current();
        if (attempt == null) {
            return channel;
        }
        Metadata headers = new Metadata();
        headers.put(ATTEMPT, attempt);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Link link(BrokerAddress broker) {
        Link link = channels.computeIfAbsent(broker, address -> {
            ProxyRoute route = new ProxyRoute();
            ManagedChannel grpc = open(address, route);
            return new Link(grpc, security.interceptors(address, grpc), route);
        });
        shutDownIfClosed(link.grpc);
        return link;
    }

    /** Called once the channel is in its map, so either this or {@link #close} shuts it down. Its calls then fail. */
    private void shutDownIfClosed(ManagedChannel channel) {
        if (closed) {
            channel.shutdownNow();
        }
    }

    /** For the streams that carry records: each has a connection of its own if the broker takes such. */
    Channel forStreams(BrokerAddress broker) {
        return ClientInterceptors.intercept(direct(broker, streams, dialler), link(broker).credentials);
    }

    /** As {@link #forStreams}, on the loops for fetches. */
    Channel forFetches(BrokerAddress broker) {
        return ClientInterceptors.intercept(direct(broker, fetches, fetchDialler), link(broker).credentials);
    }

    private DirectChannel direct(BrokerAddress broker, Map<BrokerAddress, DirectChannel> open, Dialler by) {
        DirectChannel direct = open.computeIfAbsent(broker, _ -> openDirect(broker, by));
        shutDownIfClosed(direct);
        return direct;
    }

    private DirectChannel openDirect(BrokerAddress broker, Dialler by) {
        AtomicInteger lookups = new AtomicInteger();
        Link link = link(broker);
        return new DirectChannel(
                by,
                () -> addresses(broker, link.route, lookups.getAndIncrement()),
                link.grpc,
                security.encryption(broker));
    }

    /** Fails if a proxy applies, so that the stream falls back to gRPC, which uses the proxy. */
    private static List<InetSocketAddress> addresses(BrokerAddress broker, ProxyRoute route, int lookup)
            throws IOException {
        if (route.proxyFor(InetSocketAddress.createUnresolved(broker.host(), broker.port())) != null) {
            throw new IOException("direct streams cannot use a proxy");
        }
        return Stream.of(NameLookup.lookUp(broker.host(), lookup))
                .map(address -> new InetSocketAddress(address, broker.port()))
                .toList();
    }

    private ManagedChannel open(BrokerAddress broker, ProxyRoute route) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(NameLookups.target(broker)).setNameResolverArg(ProxyRoute.KEY, route);
        if (!useProxy) {
            builder.proxyDetector(target -> null);
        }
        return security.secure(NetworkPools.limitArenas(builder))
                .eventLoopGroup(loops)
                .channelFactory(() -> newSocket(broker), InetSocketAddress.class)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .userAgent(clientId)
                .directExecutor()
                .offloadExecutor(Channels::lookUp)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .flowControlWindow(WINDOW_BYTES)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS)
                .disableRetry()
                .intercept(identify)
                .build();
    }

    private NioSocketChannel newSocket(BrokerAddress broker) {
        NioSocketChannel socket = new NioSocketChannel();
        sockets.put(broker, socket);
        return socket;
    }

    boolean isConnected(BrokerAddress broker) {
        NioSocketChannel socket = sockets.get(broker);
        return socket != null && socket.isActive();
    }

    /** Adds the proxy, if there is one, to a failure of the connection to this broker. */
    BrokerError explain(BrokerAddress broker, BrokerError error) {
        Link link = channels.get(broker);
        return link == null ? error : link.route.explain(error);
    }

    void connectNow(BrokerAddress broker) {
        ManagedChannel channel = link(broker).grpc;
        ConnectivityState state = channel.getState(false);
        if (state == ConnectivityState.TRANSIENT_FAILURE || state == ConnectivityState.CONNECTING) {
            channel.resetConnectBackoff();
        }
    }

    void close() {
        if (closed) {
            return;
        }
        closed = true;
        streams.values().forEach(ManagedChannel::shutdownNow);
        fetches.values().forEach(ManagedChannel::shutdownNow);
        channels.values().forEach(link -> link.grpc.shutdownNow());
        sockets.clear();
        releaseLoops(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS) / CLOSE_CHECK_MILLIS);
    }

    /**
     * Waits for the channels, and for the event loops if no other client uses them. The wait is bounded, because the
     * caller may be a thread that the shutdown needs.
     */
    void awaitTermination() throws InterruptedException {
        if (released.await(CLOSE_SECONDS + 1, TimeUnit.SECONDS)) {
            for (EventLoopGroup stopped : stoppedLoops) {
                stopped.terminationFuture().await(CLOSE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /**
     * Releases the event loops once the channels have terminated. A channel shuts down asynchronously, and may still be
     * opening a connection, for which it needs a loop. This polls because the caller may be one of the loops.
     */
    private void releaseLoops(long checksLeft) {
        if (checksLeft > 0 && !channels.values().stream().allMatch(link -> link.grpc.isTerminated())) {
            loops.schedule(() -> releaseLoops(checksLeft - 1), CLOSE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            List<EventLoopGroup> stopped = new ArrayList<>();
            for (var held : List.of(fetchLease, lease)) {
                if (held.release()) {
                    stopped.add(held.get());
                }
            }
            stoppedLoops = stopped;
            released.countDown();
        }
    }
}
