package io.thalweg.broker.net;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.thalweg.broker.net.tls.PeerTls;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.stream.Dialler;
import io.thalweg.stream.DirectChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one place where a broker makes channels to the peer ports of others, so that none is left without TLS. It dials
 * either TLS or plaintext, and never falls back. Thread-safe.
 */
public final class PeerDialler {
    /** Of a stream to a leader; credits bound what is not stored, this only what is not read. */
    private static final int WINDOW_BYTES = 4 << 20;

    /** A broker that is there answers in less; whoever waits for the stream gives it up at the same time. */
    private static final int CONNECT_MILLIS = 3_000;

    private final EventLoops loops;
    private final @Nullable PeerTls tls;
    private final GenerationFence fence;

    /** @param tls null for plaintext */
    public PeerDialler(EventLoops loops, @Nullable PeerTls tls, GenerationFence fence) {
        this.fence = fence;
        this.loops = loops;
        this.tls = tls;
    }

    /** For sessions and single calls. Only with TLS are they on the peer loops: the sockets must then be our own. */
    public NettyChannelBuilder builder(Endpoint peer) {
        NettyChannelBuilder builder = tls == null ? withoutProxy(peer).usePlaintext() : onPeerLoops(peer);
        return builder.intercept(fence);
    }

    /** The JVM's proxy is meant for buckets and identity providers. Direct streams and Raft ignore it, too. */
    private static NettyChannelBuilder withoutProxy(Endpoint peer) {
        return NettyChannelBuilder.forAddress(peer.host(), peer.port()).proxyDetector(address -> null);
    }

    private NettyChannelBuilder onPeerLoops(Endpoint peer) {
        NettyChannelBuilder builder =
                withoutProxy(peer).eventLoopGroup(loops.group()).withOption(ChannelOption.ALLOCATOR, loops.memory());
        return tls == null ? builder.channelType(NioSocketChannel.class).usePlaintext() : tls.secure(builder);
    }

    /**
     * For replication. The calls are direct streams where the other broker takes such.
     *
     * @param lookups where names are looked up, which may take long
     */
    public PeerChannels streams(Executor lookups) {
        PeerChannels grpc = PeerChannels.over(peer -> onPeerLoops(peer).flowControlWindow(WINDOW_BYTES));
        Dialler dialler = new Dialler(loops.group(), loops.memory(), CONNECT_MILLIS, lookups);
        return peer -> new FencedChannel(
                new DirectChannel(dialler, () -> addresses(peer), grpc.open(peer), tls == null ? null : tls.to(peer)),
                fence);
    }

    private static List<InetSocketAddress> addresses(Endpoint endpoint) throws UnknownHostException {
        return Stream.of(InetAddress.getAllByName(endpoint.host()))
                .map(address -> new InetSocketAddress(address, endpoint.port()))
                .toList();
    }
}
