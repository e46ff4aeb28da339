package io.thalweg.broker.net.http;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.ImmediateExecutor;
import io.thalweg.broker.net.tls.ServerTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /metrics}, {@code /health/live} (the process answers, nothing more) and {@code /health/ready} (this
 * broker serves; says why not otherwise). No client holds up another, whatever it sends, reads or leaves open: one
 * thread serves all sockets and never waits for any, the page of metrics is written on a second one, and
 * {@link Connections} bounds the number and the life of connections. The console has a {@link ConsoleHost}.
 */
public final class HttpEndpoints implements AutoCloseable {

    private static final int MOST_CONNECTIONS = 64;
    private static final long LONGEST_CONNECTION_MILLIS = 30_000;
    private static final int BACKLOG = 1_024;
    private static final int MOST_LINE_BYTES = 4 << 10;
    private static final int MOST_HEADER_BYTES = 16 << 10;
    private static final int MOST_CHUNK_BYTES = 8 << 10;
    private static final long CLOSE_SECONDS = 1;
    private static final long TERMINATION_TIMEOUT_SECONDS = 5;

    /** Left to itself, the kernel takes megabytes for each client that does not read. */
    private static final int SEND_BUFFER_BYTES = 256 << 10;

    private final Channel server;
    private final EventLoopGroup loop;
    private final ThreadPoolExecutor writer;
    private final ConsoleHost console;
    private final Connections connections;

    private HttpEndpoints(
            Channel server,
            EventLoopGroup loop,
            ThreadPoolExecutor writer,
            ConsoleHost console,
            Connections connections) {
        this.connections = connections;
        this.console = console;
        this.server = server;
        this.loop = loop;
        this.writer = writer;
    }

    /**
     * Opens the port, without a console.
     *
     * @param readiness asked at each request; does not wait
     * @param metrics gives the whole page in Prometheus text format
     * @param tls null for plaintext
     * @throws IOException when the port cannot be bound
     */
    public static HttpEndpoints start(
            InetSocketAddress bind, @Nullable ServerTls tls, Supplier<Readiness> readiness, Supplier<String> metrics)
            throws IOException {
        return start(bind, tls, readiness, metrics, ConsoleHost.off(), new AllowedHosts(Set.of()));
    }

    /** As above, with the broker's host names and a console, which is closed with the port. */
    public static HttpEndpoints start(
            InetSocketAddress bind,
            @Nullable ServerTls tls,
            Supplier<Readiness> readiness,
            Supplier<String> metrics,
            ConsoleHost console,
            AllowedHosts hosts)
            throws IOException {
        return start(bind, tls, pages(readiness, metrics), console, hosts, MOST_CONNECTIONS, LONGEST_CONNECTION_MILLIS);
    }

    /** As above, with other bounds on connections. */
    static HttpEndpoints start(
            InetSocketAddress bind,
            @Nullable ServerTls tls,
            Map<String, Page> pages,
            ConsoleHost console,
            AllowedHosts hosts,
            int mostConnections,
            long longestConnectionMillis)
            throws IOException {
        ThreadPoolExecutor writer = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MOST_CONNECTIONS),
                new DefaultThreadFactory("thalweg-metrics", true));
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("thalweg-http", true), NioIoHandler.newFactory());
        var connections = new Connections(mostConnections, longestConnectionMillis);
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES)
                .childHandler(connection(connections, new HttpRoutes(pages, writer, console, hosts), tls))
                .bind(bind)
                .awaitUninterruptibly();
        HttpEndpoints endpoints = new HttpEndpoints(bound.channel(), loop, writer, console, connections);
        if (!bound.isSuccess()) {
            endpoints.close();
            throw bound.cause() instanceof IOException problem ? problem : new IOException(bound.cause());
        }
        return endpoints;
    }

    static Map<String, Page> pages(Supplier<Readiness> readiness, Supplier<String> metrics) {
        Map<String, Page> pages = new LinkedHashMap<>();
        pages.put("/health/live", Page.quick(() -> Answer.text(200, "live\n")));
        pages.put("/health/ready", Page.quick(() -> {
            Readiness now = readiness.get();
            return Answer.text(now.ready() ? 200 : 503, now.reason() + "\n");
        }));
        pages.put("/metrics", new SharedPage(() -> Answer.metrics(metrics.get())));
        return pages;
    }

    private static ChannelInitializer<SocketChannel> connection(
            Connections connections, HttpRoutes routes, @Nullable ServerTls tls) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(SocketChannel connection) {
                connections.add(connection);
                if (tls != null) {
                    connection.pipeline().addLast(tls.handler(connection, ImmediateExecutor.INSTANCE));
                }
                connection
                        .pipeline()
                        .addLast(
                                new HttpServerCodec(MOST_LINE_BYTES, MOST_HEADER_BYTES, MOST_CHUNK_BYTES),
                                routes.handler(connection));
            }
        };
    }

    /** The watcher receives each later connection, before anything is read from it. */
    public void onConnection(Consumer<Channel> watcher) {
        connections.watch(watcher);
    }

    /** Returns the port that was bound. */
    public int port() {
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    @Override
    public void close() {
        server.close().awaitUninterruptibly();
        console.close();
        writer.shutdownNow();
        try {
            writer.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // The port is free only when the loop has ended: NIO closes a socket at the next pass of its selector.
        loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(TERMINATION_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
