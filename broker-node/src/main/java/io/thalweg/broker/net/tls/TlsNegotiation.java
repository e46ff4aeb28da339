package io.thalweg.broker.net.tls;

import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import io.thalweg.broker.net.certificate.PortTls;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The first handler of an accepted connection, until the connection is admitted. The first byte distinguishes TLS from
 * plaintext. The handlers after this one, gRPC and direct streams, work as they do without TLS. They receive no data
 * before the handshake has succeeded, and gRPC's startup is deferred until the TLS session is available.
 *
 * <ol>
 *   <li>A first byte of {@code 0x16} starts a TLS handshake.
 *   <li>Plaintext is counted and accepted, or rejected with the TLS alert {@code 15 03 03 00 02 02 46}. An HTTP/2 error
 *       could carry a message, but gRPC clients would consider the connection successful and reconnect without backoff.
 *   <li>The handshake runs on the port's thread pool (CPUs / 2), and must finish within 10 s.
 *   <li>The first decrypted byte distinguishes gRPC from a direct stream. Both expose the session as
 *       {@code Grpc.TRANSPORT_ATTR_SSL_SESSION}.
 * </ol>
 *
 * <p>Unfinished handshakes count toward the port's connection limit. Rejections are counted, and each port logs at most
 * one every 10 s.
 *
 * <p>The Kafka port shares the client port's certificate, mode and handshake pool, with two differences:
 *
 * <ul>
 *   <li>It also accepts TLS 1.2 with ECDHE and AES-GCM, for older Kafka Java clients. The JDK fallback does not offer
 *       TLS 1.2, because a client could renegotiate with another certificate.
 *   <li>It closes a rejected plaintext connection without an alert. Kafka's Java client would read the alert as a
 *       response length and try to allocate 336 MiB.
 * </ul>
 */
final class TlsNegotiation extends ChannelInboundHandlerAdapter {
    private static final byte TLS_HANDSHAKE = 0x16;

    private static final long HANDSHAKE_SECONDS = 10;

    private enum State {
        SILENT,
        HANDSHAKING,
        REFUSED
    }

    private final PortTls port;
    private final Supplier<SslHandler> handlers;
    private final byte[] toPlaintext;
    private State state = State.SILENT;
    private ProtocolNegotiationEvent start = InternalProtocolNegotiationEvent.getDefault();
    private @Nullable ScheduledFuture<?> deadline;

    /** @param toPlaintext the answer to plaintext that is refused */
    TlsNegotiation(PortTls port, Supplier<SslHandler> handlers, byte[] toPlaintext) {
        this.toPlaintext = toPlaintext;
        this.port = port;
        this.handlers = handlers;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline = context.executor()
                .schedule(() -> WatchedConnection.close(context.channel()), HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (state != State.SILENT || !bytes.isReadable()) {
            bytes.release();
        } else if (bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
            beginHandshake(context, bytes);
        } else {
            beginPlaintext(context, bytes);
        }
    }

    private void beginHandshake(ChannelHandlerContext context, ByteBuf bytes) {
        state = State.HANDSHAKING;
        try {
            context.pipeline().addFirst(handlers.get()).fireChannelRead(bytes.retain());
        } finally {
            bytes.release();
        }
    }

    private void beginPlaintext(ChannelHandlerContext context, ByteBuf bytes) {
        Runnable ended = port.admitPlaintext(context.channel().remoteAddress());
        if (ended != null) {
            context.channel().closeFuture().addListener(closed -> ended.run());
            context.fireUserEventTriggered(start);
            context.fireChannelRead(bytes);
            context.pipeline().remove(this);
            return;
        }
        state = State.REFUSED;
        bytes.release();
        // Closing with unread bytes would reset the connection, and the alert could get lost.
        context.writeAndFlush(Unpooled.wrappedBuffer(toPlaintext))
                .addListener(sent -> ((DuplexChannel) context.channel()).shutdownOutput());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ProtocolNegotiationEvent held) {
            start = held;
        } else if (event instanceof SslHandshakeCompletionEvent handshake && state == State.HANDSHAKING) {
            if (handshake.isSuccess()) {
                onSecured(context);
            } else {
                exceptionCaught(context, handshake.cause());
            }
        }
    }

    private void onSecured(ChannelHandlerContext context) {
        SSLEngine engine = context.pipeline().get(SslHandler.class).engine();
        if (hasCertificate(engine.getSession())) {
            WatchedConnection.watch(port.identity(), context.channel(), engine);
        }
        Attributes attributes = InternalProtocolNegotiationEvent.getAttributes(start).toBuilder()
                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, engine.getSession())
                .build();
        context.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(start, attributes));
        context.pipeline().remove(this);
    }

    private static boolean hasCertificate(SSLSession session) {
        try {
            return session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (state == State.HANDSHAKING) {
            port.onHandshakeFailed(context.channel().remoteAddress(), cause);
        }
        state = State.REFUSED;
        WatchedConnection.close(context.channel());
    }
}
