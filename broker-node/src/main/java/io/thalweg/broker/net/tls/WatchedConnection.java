package io.thalweg.broker.net.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.thalweg.broker.net.certificate.TlsIdentity;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLEngine;

/** Has a connection closed when its other end is no longer trusted. As a handler, for one that gRPC dials. */
final class WatchedConnection extends ChannelInboundHandlerAdapter {
    private final TlsIdentity identity;

    WatchedConnection(TlsIdentity identity) {
        this.identity = identity;
    }

    static void watch(TlsIdentity identity, Channel connection, SSLEngine engine) {
        Runnable ended = identity.watch(engine, untrusted -> close(connection));
        connection.closeFuture().addListener(closed -> ended.run());
    }

    /**
     * Past all handlers, since gRPC would wait for the open calls. After what the event loop does now, so that an alert
     * leaves first.
     */
    static void close(Channel connection) {
        try {
            connection.eventLoop().execute(() -> {
                if (connection.isOpen()) {
                    connection.pipeline().firstContext().close();
                }
            });
        } catch (RejectedExecutionException e) {
            // An event loop that has ended has closed its connections.
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        // On this event gRPC adds its handler for TLS.
        context.fireChannelActive();
        watch(
                identity,
                context.channel(),
                context.pipeline().get(SslHandler.class).engine());
        context.pipeline().remove(this);
    }
}
