package io.thalweg.stream;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.nio.AbstractNioChannel;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Lets the sender of a small message write it to an idle, non-blocking socket, which saves waking the event loop. The
 * socket has one owner at a time, and no thread waits to become the owner. The owner guards the other fields.
 */
final class InlineWriter {
    private static final int MAX_BYTES = 8 << 10;

    /** A busy thread leaves further messages to the event loop, which combines them and can use another CPU. */
    private static final int WRITES_PER_PERIOD = 4;

    private static final long PERIOD_NANOS = 200_000;

    /** The period and its writes. An object of our own would let an application's thread retain our class loader. */
    private static final ThreadLocal<long[]> ALLOWANCE = ThreadLocal.withInitial(() -> new long[2]);

    private final AtomicReference<Owner> owner = new AtomicReference<>(Owner.EVENT_LOOP);
    private final Runnable wakeEventLoop;
    private volatile @Nullable SocketChannel socket;
    /** The part of a frame that the socket did not accept. */
    private @Nullable ByteBuffer remainder;

    private int nesting;

    private enum Owner {
        NOBODY,
        EVENT_LOOP,
        SENDER,
        SENDER_THEN_EVENT_LOOP
    }

    /** @param wakeEventLoop makes the event loop call {@link #enter} */
    InlineWriter(Runnable wakeEventLoop) {
        this.wakeEventLoop = wakeEventLoop;
    }

    /** Sends and closes the message, or returns false and leaves it untouched. No earlier message may be queued. */
    boolean trySend(InputStream message, int length, long nowNanos) {
        SocketChannel open = socket;
        if (open == null
                || length > MAX_BYTES
                || !takeAllowance(nowNanos)
                || !owner.compareAndSet(Owner.NOBODY, Owner.SENDER)) {
            return false;
        }
        try {
            ByteBuffer frame = frame(message, length);
            remainder = writeAll(open, frame) ? null : frame;
        } finally {
            if (remainder != null || !owner.compareAndSet(Owner.SENDER, Owner.NOBODY)) {
                owner.set(Owner.EVENT_LOOP);
                wakeEventLoop.run();
            }
        }
        return true;
    }

    private static ByteBuffer frame(InputStream message, int length) {
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(0, length);
        try (message) {
            if (message.readNBytes(frame.array(), Integer.BYTES, length) != length) {
                throw new IOException("a message is shorter than its declared " + length + " bytes");
            }
            return frame;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean writeAll(SocketChannel socket, ByteBuffer frame) {
        try {
            socket.write(frame);
            return !frame.hasRemaining();
        } catch (IOException | OutOfMemoryError e) {
            return false; // The event loop tries again, and closes the connection if that fails.
        }
    }

    /**
     * Returns whether the event loop now owns the socket. If so, it must call {@link #leave}; otherwise it is woken
     * later. Calls may be nested.
     */
    boolean enter(ChannelHandlerContext connection) {
        Owner next = owner.updateAndGet(now -> switch (now) {
            case NOBODY, EVENT_LOOP -> Owner.EVENT_LOOP;
            case SENDER, SENDER_THEN_EVENT_LOOP -> Owner.SENDER_THEN_EVENT_LOOP;
        });
        if (next != Owner.EVENT_LOOP) {
            return false;
        }
        nesting++;
        ByteBuffer unsent = remainder;
        if (unsent != null) {
            remainder = null;
            connection.writeAndFlush(Unpooled.wrappedBuffer(unsent), connection.voidPromise());
        }
        return true;
    }

    /** Frees the socket for senders, if that is allowed and Netty has nothing left to write. */
    void leave(Channel channel, boolean allowed) {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        boolean idle = --nesting == 0 && unsent != null && unsent.isEmpty();
        if (idle && allowed && channel.unsafe() instanceof AbstractNioChannel.NioUnsafe nio) {
            socket = (SocketChannel) nio.ch();
            owner.set(Owner.NOBODY);
        }
    }

    private static boolean takeAllowance(long nowNanos) {
        long[] allowance = ALLOWANCE.get();
        long period = nowNanos / PERIOD_NANOS;
        allowance[1] = period == allowance[0] ? allowance[1] + 1 : 1;
        allowance[0] = period;
        return allowance[1] <= WRITES_PER_PERIOD;
    }
}
