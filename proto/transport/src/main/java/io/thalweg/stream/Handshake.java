package io.thalweg.stream;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.thalweg.stream.tls.Encryption;
import java.util.function.Consumer;

/** Puts TLS on a dialled connection, and gives its place to the direct stream once the other end is verified. */
final class Handshake extends ChannelInboundHandlerAdapter {
    private final Encryption encryption;
    private final Connection stream;
    private final Consumer<Throwable> failed;
    private boolean over;

    /** @param failed told once if the connection was made and the handshake fails */
    Handshake(Encryption encryption, Connection stream, Consumer<Throwable> failed) {
        this.encryption = encryption;
        this.stream = stream;
        this.failed = failed;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.pipeline().addFirst(encryption.handler(context.channel()));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !over) {
            if (handshake.isSuccess()) {
                context.pipeline().replace(this, null, stream);
            } else {
                exceptionCaught(context, handshake.cause());
            }
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!over) {
            over = true;
            // Later, so that the alert which tells the other end why leaves first.
            context.executor().execute(context::close);
            failed.accept(cause);
        }
    }
}
