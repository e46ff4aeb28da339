package io.thalweg.broker.net;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Enlarges the HTTP/2 windows of a client port for long round trips. A stream that the broker does not read keeps up
 * to a window in memory, and the limits on paused streams assume the port's initial window. This class bounds the rest:
 *
 * <ul>
 *   <li>A connection's own window is always large. It bounds no memory, because gRPC refills it on receipt.
 *   <li>A busy stream of a distant client gets a larger window from a budget, and keeps it until the stream ends.
 *   <li>A connection that calls {@code CopyBatches} gets a large initial window, because growing would cost each call
 *       a round trip. The broker never pauses those calls, so nothing is reserved. Instead, all unread bytes of such a
 *       connection count as {@link UnfinishedMessages}.
 * </ul>
 *
 * <p>Thread-safe. The state of a connection is confined to its event loop.
 */
final class ReceiveWindows implements ServerInterceptor {

    private static final int MAX_STREAM_BYTES = 4 << 20;
    private static final int COPY_BYTES = 16 << 20;

    /** Netty refills a window when half of it is used. */
    private static final int CONNECTION_BYTES = 2 * COPY_BYTES;

    private static final String COPY_METHOD =
            ProduceServiceGrpc.getCopyBatchesMethod().getFullMethodName();

    private final int initialBytes;
    private final AtomicLong freeBytes;
    private final UnfinishedMessages unfinished;
    private final LongSupplier nanos;
    private final Map<SocketAddress, Frames> connections = new ConcurrentHashMap<>();

    /**
     * @param initialBytes the window of a new stream, which suffices for a round trip of 1 ms
     * @param budgetBytes the total by which the windows of streams may grow
     */
    ReceiveWindows(int initialBytes, long budgetBytes, UnfinishedMessages unfinished, LongSupplier nanos) {
        this.initialBytes = initialBytes;
        this.freeBytes = new AtomicLong(budgetBytes);
        this.unfinished = unfinished;
        this.nanos = nanos;
    }

    /** For {@link ConnectionBound#onRegistered}. */
    void watch(Channel connection) {
        Http2ConnectionHandler http2 = connection.pipeline().get(Http2ConnectionHandler.class);
        SocketAddress from = connection.remoteAddress();
        if (http2 != null && from != null) {
            Frames frames = new Frames(connection, http2);
            http2.decoder().frameListener(frames);
            connections.put(from, frames);
            connection.closeFuture().addListener(closed -> connections.remove(from, frames));
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (call.getMethodDescriptor().getFullMethodName().equals(COPY_METHOD)) {
            SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            Frames frames = from == null ? null : connections.get(from);
            if (frames != null) {
                frames.connection.eventLoop().execute(frames::openForCopies);
            }
        }
        return next.startCall(call, headers);
    }

    /** Takes at most half of the remaining budget, so that later streams get a part too. */
    private int reserve(long wantedBytes) {
        long before = freeBytes.getAndUpdate(free -> free - Math.min(wantedBytes, free / 2));
        return (int) Math.min(wantedBytes, before / 2);
    }

    private static final class StreamUse {
        private long periodStartNanos;
        private long periodBytes;
        private int reservedBytes;
    }

    private final class Frames extends Http2FrameListenerDecorator {
        private final Channel connection;
        private final Http2ConnectionHandler http2;
        private final Http2LocalFlowController flow;
        private final Http2Connection.PropertyKey useKey;
        private boolean greeted;
        private long greetedNanos;
        private long roundTripNanos = -1;
        private boolean copies;

        Frames(Channel connection, Http2ConnectionHandler http2) {
            super(http2.decoder().frameListener());
            this.connection = connection;
            this.http2 = http2;
            this.flow = http2.decoder().flowController();
            this.useKey = http2.connection().newKey();
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onStreamClosed(Http2Stream stream) {
                    StreamUse use = stream.removeProperty(useKey);
                    if (use != null) {
                        freeBytes.addAndGet(use.reservedBytes);
                    }
                }
            });
        }

        @Override
        public void onSettingsRead(ChannelHandlerContext context, Http2Settings settings) throws Http2Exception {
            super.onSettingsRead(context, settings);
            if (!greeted) {
                greeted = true;
                greetedNanos = nanos.getAsLong();
                flow.incrementWindowSize(http2.connection().connectionStream(), CONNECTION_BYTES - initialBytes);
            }
        }

        /** The port sends its settings when the client's arrive, so their acknowledgement takes one round trip. */
        @Override
        public void onSettingsAckRead(ChannelHandlerContext context) throws Http2Exception {
            super.onSettingsAckRead(context);
            if (roundTripNanos < 0) {
                roundTripNanos = nanos.getAsLong() - greetedNanos;
            }
        }

        void openForCopies() {
            ChannelHandlerContext context = connection.pipeline().context(http2);
            if (!copies && context != null) {
                copies = true;
                connection
                        .pipeline()
                        .addBefore(context.name(), null, new UnreadBytes(http2, unfinished.track(connection)));
                http2.encoder()
                        .writeSettings(
                                context, new Http2Settings().initialWindowSize(COPY_BYTES), context.newPromise());
                context.flush();
            }
        }

        @Override
        public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last)
                throws Http2Exception {
            long wantedBytes = Math.min(MAX_STREAM_BYTES, initialBytes * TimeUnit.NANOSECONDS.toMillis(roundTripNanos));
            if (!last && !copies && wantedBytes > initialBytes) {
                growIfBusy(http2.connection().stream(id), data.readableBytes(), wantedBytes);
            }
            return super.onDataRead(context, id, data, padding, last);
        }

        /** A stream is busy if it uses half of its window within a round trip. */
        private void growIfBusy(Http2Stream stream, int receivedBytes, long wantedBytes) throws Http2Exception {
            StreamUse use = stream.getProperty(useKey);
            if (use == null) {
                use = new StreamUse();
                stream.setProperty(useKey, use);
            }
            long now = nanos.getAsLong();
            if (use.periodBytes == 0 || now - use.periodStartNanos > roundTripNanos) {
                use.periodStartNanos = now;
                use.periodBytes = 0;
            }
            use.periodBytes += receivedBytes;
            int windowBytes = initialBytes + use.reservedBytes;
            if (use.periodBytes >= windowBytes / 2 && windowBytes < wantedBytes) {
                int more = reserve(wantedBytes - windowBytes);
                use.reservedBytes += more;
                use.periodBytes = 0;
                flow.incrementWindowSize(stream, more);
            }
        }
    }

    /** Reports the bytes that wait in a connection's streams. gRPC flushes after it has received or consumed some. */
    private static final class UnreadBytes extends ChannelOutboundHandlerAdapter {
        private final Http2ConnectionHandler http2;
        private final LongConsumer report;
        private long total;

        UnreadBytes(Http2ConnectionHandler http2, LongConsumer report) {
            this.http2 = http2;
            this.report = report;
        }

        @Override
        public void flush(ChannelHandlerContext context) throws Http2Exception {
            total = 0;
            http2.connection().forEachActiveStream(stream -> {
                total += http2.decoder().flowController().unconsumedBytes(stream);
                return true;
            });
            report.accept(total);
            context.flush();
        }
    }
}
