package io.thalweg.broker.net.registry;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.thalweg.broker.net.ConnectionBound;
import io.thalweg.broker.net.EventLoops;
import io.thalweg.broker.net.http.AllowedHosts;
import io.thalweg.broker.net.http.HttpConnection;
import io.thalweg.broker.net.tls.TlsAcceptor;
import io.thalweg.broker.rpc.rest.RestResponse;
import io.thalweg.broker.rpc.rest.RestService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** A port with a REST API, for schemas or records. It closes every connection until it is opened. Thread-safe. */
public final class RegistryPort {
    /** How long a stopping broker waits for a request or a response that is already in transit. */
    private static final long TRANSIT_MILLIS = 250;

    private static final long DRAIN_MILLIS = 2_000;

    private static final int MAX_LINE_BYTES = 8 << 10;
    private static final int MAX_HEADER_BYTES = 32 << 10;
    private static final int MAX_CHUNK_BYTES = 8 << 10;

    private final Semaphore requestMemory;
    private final Semaphore responseMemory;
    private final RestService.Profile profile;
    private final ConnectionBound connections;
    private final Channel listening;
    private volatile boolean open;
    private volatile boolean stopping;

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
            Duration idleTimeout,
            RestService api)
            throws IOException {
        this.connections = connections;
        this.profile = api.profile();
        this.requestMemory = new Semaphore(profile.requestBytes());
        this.responseMemory = new Semaphore(profile.responseBytes());
        var shared = new HttpConnection.Shared(
                profile,
                request -> api.serve(request).thenApply(RegistryPort::withChallenge),
                api::reject,
                hosts::allows,
                requestMemory,
                responseMemory,
                idleTimeout,
                () -> stopping || connections.open() > connections.most() / 2);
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
                        accepted.pipeline()
                                .addLast(new HttpServerCodec(MAX_LINE_BYTES, MAX_HEADER_BYTES, MAX_CHUNK_BYTES))
                                .addLast(new HttpConnection(accepted, shared));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException("cannot bind " + address, bound.cause());
        }
        this.listening = bound.channel();
    }

    private static RestResponse withChallenge(RestResponse response) {
        if (response.status() != HttpResponseStatus.UNAUTHORIZED.code()) {
            return response;
        }
        var headers = new HashMap<>(response.headers());
        headers.put("WWW-Authenticate", "Basic realm=\"thalweg\", charset=\"UTF-8\"");
        return new RestResponse(response.status(), headers, response.body(), response.onUnsent());
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** The limit for all large request and response bodies together. */
    public long maxHeldBytes() {
        return (long) profile.requestBytes() + profile.responseBytes();
    }

    public long heldBytes() {
        return maxHeldBytes() - requestMemory.availablePermits() - responseMemory.availablePermits();
    }

    public void open() {
        open = true;
    }

    /** Frees the port. Each open connection closes after its next response. */
    public void stopAccepting() {
        stopping = true;
        if (listening.isOpen()) {
            listening.close().awaitUninterruptibly();
        }
    }

    /** After {@link #stopAccepting}, lets the open requests finish, and then closes. Blocks for at most 2.5 s. */
    public void drain() throws InterruptedException {
        if (!connections.awaitClosed(TRANSIT_MILLIS)) {
            connections.broadcast(HttpConnection.Stop.CLOSE_IF_IDLE);
        }
        if (!connections.awaitClosed(DRAIN_MILLIS)) {
            connections.broadcast(HttpConnection.Stop.RESPOND_NOW);
            connections.awaitClosed(TRANSIT_MILLIS);
        }
        close();
    }

    /** Frees the port and closes all connections. Idempotent. */
    public void close() {
        open = false;
        stopAccepting();
        connections.closeAll();
    }
}
