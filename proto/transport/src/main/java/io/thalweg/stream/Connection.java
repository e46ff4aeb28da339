package io.thalweg.stream;

import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.thalweg.proto.v1.StreamControl;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One end of a direct stream: the last handler of its connection. Everything happens on the connection's event loop,
 * but for {@link #outgoing()} and {@link #request}, which are for any thread.
 */
final class Connection extends ChannelDuplexHandler {
    /** What may wait in direct memory for the socket; the rest waits in {@link Outgoing}. */
    private static final WriteBufferWaterMark UNSENT = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private static final int SMALLEST_READ = 2 << 10;
    private static final int FIRST_READ = 16 << 10;
    /** A large batch comes in few reads. */
    private static final int LARGEST_READ = 512 << 10;

    /** Reads before the event loop turns to other connections. A frame that is read in place takes two. */
    private static final int IN_PLACE_READS = 8;

    /** The other end answers a greeting at once, so something between the two did not let it through. */
    private static final long GREETING_SECONDS = 2;

    /** Until its call is open, nobody knows who has dialled: it gets little time and little room. */
    private static final long OPENING_SECONDS = 10;

    /** Room for a token of 16 KiB and the other headers. */
    static final int MAX_OPENING_BYTES = 20 << 10;

    private static final long PING_SECONDS = 5;
    private static final StreamControl PING = StreamControl.getDefaultInstance();

    private final Owner owner;
    private final boolean dialled;
    private final boolean hasArena;
    private final Outgoing outgoing = new Outgoing();
    private final FrameReader reader;
    private final Queue<Frame> undelivered = new ArrayDeque<>();
    private @Nullable Runnable onShutdown;
    private int greeted;
    private long requested;
    private boolean opened;
    private boolean delivering;
    private boolean heard;
    private int silentPings;
    private boolean over;

    /** Whose connection it is. Called on the event loop. */
    interface Owner {
        /** The other end takes direct streams. */
        void greeted();

        /** More of a message has arrived. */
        void arrived(int bytes);

        /** A message is there; as many come as were requested. */
        void received(InputStream message, int bytes);

        void received(StreamControl control);

        /** More may be sent again. */
        void ready();

        /**
         * The connection is gone; nothing is called afterwards.
         *
         * @param greeted whether the other end had taken the stream
         */
        void closed(Status reason, boolean greeted);
    }

    /**
     * @param dialled whether this end has dialled, and therefore sends the pings
     * @param arena memory for large messages; null to receive them on the heap
     */
    Connection(Owner owner, boolean dialled, @Nullable FrameArena arena) {
        this(owner, dialled, arena, null);
    }

    /** @param arrays for large messages on the heap; null to allocate each */
    Connection(Owner owner, boolean dialled, @Nullable FrameArena arena, @Nullable FrameArrays arrays) {
        this.hasArena = arena != null;
        this.owner = owner;
        this.dialled = dialled;
        this.reader = new FrameReader(dialled, arena, arrays);
    }

    Outgoing outgoing() {
        return outgoing;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        var reads = new AdaptiveRecvByteBufAllocator(SMALLEST_READ, FIRST_READ, LARGEST_READ);
        boolean inPlace = hasArena && context.pipeline().get(SslHandler.class) == null;
        context.channel()
                .config()
                .setWriteBufferWaterMark(UNSENT)
                .setRecvByteBufAllocator(
                        inPlace ? new InPlaceReads(reader, reads.maxMessagesPerRead(IN_PLACE_READS)) : reads);
        if (context.channel().isActive()) {
            begin(context);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        begin(context);
    }

    private void begin(ChannelHandlerContext context) {
        context.writeAndFlush(Unpooled.wrappedBuffer(Frame.GREETING));
        outgoing.connected(context, owner::ready);
        context.executor()
                .schedule(
                        () -> {
                            if (!isGreeted()) {
                                end(context, Status.UNAVAILABLE.withDescription("no answer to the greeting"));
                            }
                        },
                        GREETING_SECONDS,
                        TimeUnit.SECONDS);
        if (!dialled) {
            reader.limit(MAX_OPENING_BYTES);
            context.executor().schedule(() -> endUnlessOpened(context), OPENING_SECONDS, TimeUnit.SECONDS);
        }
        lookLater(context);
    }

    private void endUnlessOpened(ChannelHandlerContext context) {
        if (!opened) {
            end(context, Status.UNAVAILABLE.withDescription("no call was opened"));
        }
    }

    /** The other end has opened its call, and may send messages of any size. */
    void opened() {
        opened = true;
        reader.limit(FrameReader.MOST_BYTES);
    }

    /** Refuses longer frames from now on. */
    void limit(int bytes) {
        reader.limit(bytes);
    }

    /** Replaces the closing of the connection when the port begins to shut down. A forced shutdown still closes it. */
    void onShutdown(Runnable drain) {
        onShutdown = drain;
    }

    private boolean isGreeted() {
        return greeted == Frame.GREETING.length;
    }

    private void lookLater(ChannelHandlerContext context) {
        context.executor().schedule(() -> look(context), PING_SECONDS, TimeUnit.SECONDS);
    }

    /** A silent cut of the network ends no connection. Who does not read does not hear either. */
    private void look(ChannelHandlerContext context) {
        if (over) {
            return;
        }
        silentPings = heard || !undelivered.isEmpty() ? 0 : silentPings + 1;
        heard = false;
        // The end that was dialled only gives back what nobody uses any more.
        if (silentPings > (dialled ? 1 : 10)) {
            end(context, Status.UNAVAILABLE.withDescription("the other end does not answer"));
            return;
        }
        if (dialled && isGreeted()) {
            outgoing.send(PING);
        } else if (!undelivered.isEmpty()) {
            // An end that a quota keeps from reading answers no ping, so it shows unasked that it lives.
            outgoing.sendIfIdle(PING);
        }
        lookLater(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        heard = true;
        try {
            while (!over && !outgoing.hasEnded() && bytes.isReadable()) {
                if (isGreeted()) {
                    read(context, bytes);
                } else {
                    greet(context, bytes.readByte());
                }
            }
        } catch (IOException e) {
            end(context, Status.INTERNAL.withDescription("no direct stream: " + e.getMessage()));
        } finally {
            bytes.release();
        }
        deliver(context);
    }

    private void greet(ChannelHandlerContext context, byte next) {
        if (next != Frame.GREETING[greeted]) {
            end(context, Status.UNAVAILABLE.withDescription("the other end speaks another protocol"));
            return;
        }
        greeted++;
        if (isGreeted()) {
            owner.greeted();
        }
    }

    private void read(ChannelHandlerContext context, ByteBuf bytes) throws IOException {
        int before = bytes.readableBytes();
        Frame frame = reader.read(bytes);
        owner.arrived(before - bytes.readableBytes());
        if (frame != null) {
            undelivered.add(frame);
            deliver(context);
        }
    }

    /** The owner takes so many more messages. */
    void request(int messages) {
        outgoing.onLoop(context -> {
            requested += messages;
            deliver(context);
        });
    }

    private void deliver(ChannelHandlerContext context) {
        if (delivering) {
            return;
        }
        delivering = true;
        try {
            Frame next = undelivered.peek();
            while (!over && next != null && (next.isControl() || requested > 0)) {
                undelivered.remove();
                deliver(context, next);
                next = undelivered.peek();
            }
        } finally {
            delivering = false;
        }
        context.channel().config().setAutoRead(undelivered.isEmpty() || outgoing.hasEnded());
    }

    private void deliver(ChannelHandlerContext context, Frame frame) {
        if (!frame.isControl()) {
            requested--;
            try {
                owner.received(frame.content(), frame.length());
            } finally {
                frame.release();
            }
            return;
        }
        try {
            if (!dialled && frame.length() > MAX_OPENING_BYTES) {
                throw new IOException("a control message of " + frame.length() + " bytes");
            }
            StreamControl control = StreamControl.parseFrom(frame.content());
            if (control.getControlCase() != StreamControl.ControlCase.CONTROL_NOT_SET) {
                owner.received(control);
            } else if (!dialled) {
                outgoing.sendIfIdle(PING);
            }
            if (dialled && control.hasEnd()) {
                context.close();
            }
        } catch (IOException e) {
            end(context, Status.INTERNAL.withDescription("no direct stream: " + e.getMessage()));
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        outgoing.write();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        end(context, Status.UNAVAILABLE.withDescription("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        end(
                context,
                Status.UNAVAILABLE
                        .withDescription(String.valueOf(cause.getMessage()))
                        .withCause(cause));
    }

    /** What does not come from here comes from the gRPC server of the port, which wants all its connections to end. */
    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ReferenceCountUtil.release(message);
        context.close(promise);
    }

    /** As {@link #write}, but the server can wait for the connection. */
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (onShutdown == null) {
            context.close(promise);
        } else {
            onShutdown.run();
            context.channel().closeFuture().addListener(_ -> promise.trySuccess());
        }
    }

    private void end(ChannelHandlerContext context, Status reason) {
        if (!over) {
            over = true;
            outgoing.disconnected();
            undelivered.forEach(Frame::release);
            undelivered.clear();
            reader.discard();
            context.close();
            owner.closed(reason, isGreeted());
        }
    }
}
