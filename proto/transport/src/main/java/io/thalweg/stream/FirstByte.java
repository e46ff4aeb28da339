package io.thalweg.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Stands first on an accepted connection, before the handlers of gRPC, and finds out by the first byte for whom it is.
 * Until then it keeps back what gRPC writes, which begins to speak at once.
 */
final class FirstByte extends ChannelDuplexHandler {
    /** Who connects speaks first, and at once. */
    private static final long SILENT_SECONDS = 10;

    /** How a client begins HTTP/2: the preface and empty settings. */
    private static final byte[] HTTP2_HANDSHAKE =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private final Supplier<? extends ChannelHandler> direct;
    private final Queue<Write> unsent = new ArrayDeque<>();
    private boolean known;
    private boolean taking;

    private record Write(Object message, ChannelPromise promise) {
        /** As if it had been written: gRPC closes a connection to which it cannot write. */
        void drop() {
            ReferenceCountUtil.release(message);
            promise.trySuccess();
        }
    }

    /** @param direct makes the handler of a direct stream */
    FirstByte(Supplier<? extends ChannelHandler> direct) {
        this.direct = direct;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> {
                            if (!known) {
                                context.close();
                            }
                        },
                        SILENT_SECONDS,
                        TimeUnit.SECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (known || !bytes.isReadable()) {
            context.fireChannelRead(message);
            return;
        }
        known = true;
        if (bytes.getByte(bytes.readerIndex()) == Frame.GREETING[0]) {
            takeFromGrpc(context);
        } else {
            unsent.forEach(write -> context.write(write.message(), write.promise()));
            unsent.clear();
            context.flush();
            context.pipeline().remove(this);
        }
        context.fireChannelRead(message);
    }

    /**
     * gRPC is told that the connection has begun and ended, so that it forgets its timers, and is taken off it. Only
     * the beginning cancels its handshake timeout, which would close the stream.
     */
    private void takeFromGrpc(ChannelHandlerContext context) {
        taking = true;
        dropUnsent();
        context.fireChannelRead(Unpooled.wrappedBuffer(HTTP2_HANDSHAKE));
        context.fireChannelInactive();
        ChannelPipeline pipeline = context.pipeline();
        while (pipeline.last() != this) {
            pipeline.removeLast();
        }
        pipeline.replace(this, null, direct.get());
    }

    private void dropUnsent() {
        unsent.forEach(Write::drop);
        unsent.clear();
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (known) {
            // Last words to a connection that is no longer gRPC's.
            new Write(message, promise).drop();
        } else {
            unsent.add(new Write(message, promise));
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (!taking) {
            context.close(promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        // There is nothing to flush before the first byte.
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        known = true;
        dropUnsent();
        context.fireChannelInactive();
    }
}
