package io.thalweg.broker.net.registry;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.thalweg.broker.net.ConnectionBound;
import io.thalweg.broker.net.EventLoops;
import io.thalweg.broker.net.http.AllowedHosts;
import io.thalweg.broker.net.tls.TlsAcceptor;
import io.thalweg.broker.rpc.rest.RestApi;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The port of the schema registry's REST API. It closes every connection until it is opened. Thread-safe. */
public final class RegistryPort {
    /** The limit for all large request and response bodies together. */
    public static final int MAX_HELD_BYTES = 32 << 20;

    private static final int MAX_LINE_BYTES = 8 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_CHUNK_BYTES = 8 << 10;

    private final Semaphore requestMemory = new Semaphore(MAX_HELD_BYTES / 4);
    private final Semaphore responseMemory = new Semaphore(MAX_HELD_BYTES / 4 * 3);
    private final ConnectionBound connections;
    private final Channel listening;
    private volatile boolean open;

    /**
     * @param tls null for plaintext
     * @throws IOException if the port cannot be bound
     */
    public RegistryPort(
            InetSocketAddress address,
            EventLoops loops,
            ConnectionBound connections,
            @Nullable TlsAcceptor tls,
            AllowedHosts hosts,
            RestApi api)
            throws IOException {
        this.connections = connections;
        var shared = new RegistryConnection.Shared(
                api::serve,
                api::reject,
                hosts::isOwnOrPrivate,
                requestMemory,
                responseMemory,
                () -> connections.open() > connections.most() / 2);
        ChannelFuture bound = new ServerBootstrap()
                .group(loops.group())
                .channel(NioServerSocketChannel.class)
                .handler(connections)
                .childOption(ChannelOption.ALLOCATOR, loops.memory())
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel accepted) {
                        if (!open) {
                            accepted.close();
                            return;
                        }
                        if (tls != null) {
                            tls.negotiate(accepted);
                        }
                        addHandlers(accepted, shared);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot bind " + address, bound.cause());
        }
        this.listening = bound.channel();
    }

    static void addHandlers(Channel channel, RegistryConnection.Shared shared) {
        channel.pipeline()
                .addLast(new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_CHUNK_BYTES))
                .addLast(new RegistryConnection(channel, shared));
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    public long heldBytes() {
        return MAX_HELD_BYTES - (long) requestMemory.availablePermits() - responseMemory.availablePermits();
    }

    public void open() {
        open = true;
    }

    /** Frees the port and closes all connections. Idempotent. */
    public void close() {
        open = false;
        if (listening.isOpen()) {
            listening.close().awaitUninterruptibly();
            connections.closeAll();
        }
    }
}
