package io.thalweg.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Assembles frames as their bytes arrive. A frame is copied once into an array, in which its message then stays. A
 * large frame goes into a {@link FrameArena} instead, if the call has one. For one thread.
 */
final class FrameReader {
    /** No end sends larger messages. */
    static final int MOST_BYTES = 16 << 20;

    /** A frame of an unknown end holds at most this much, or four times what has arrived, whatever it announces. */
    private static final int RESERVED_FOR_ANYBODY = 16 << 10;

    private static final int RESERVED_FOR_ARRIVED = 4;

    /** After this many bytes of small frames, large frames are not expected. */
    private static final int SMALL_RUN_BYTES = 32 << 10;

    private final int reservedUnseen;
    private final @Nullable FrameArena arena;
    private final @Nullable FrameArrays arrays;
    private int mostBytes = MOST_BYTES;
    private int head;
    private int headBytes;
    private byte @Nullable [] body;
    private int bodyBytes;
    private @Nullable LeasedMessage leased;
    private @Nullable ByteBuf lent;
    private int bytesSinceLeased = SMALL_RUN_BYTES;

    /** @param dialled whether this end chose the other one, and so believes the lengths that it announces */
    FrameReader(boolean dialled, @Nullable FrameArena arena) {
        this(dialled, arena, null);
    }

    FrameReader(boolean dialled, @Nullable FrameArena arena, @Nullable FrameArrays arrays) {
        this.arrays = arrays;
        this.arena = arena;
        this.reservedUnseen = dialled ? MOST_BYTES : RESERVED_FOR_ANYBODY;
    }

    /** Refuses longer frames from now on. */
    void limit(int bytes) {
        mostBytes = bytes;
    }

    /**
     * Takes bytes up to the end of the frame that has begun.
     *
     * @return the frame, or null if it has not ended yet
     * @throws IOException if nobody sends such a frame
     */
    @Nullable
    Frame read(ByteBuf bytes) throws IOException {
        while (headBytes < Integer.BYTES && bytes.isReadable()) {
            head = head << Byte.SIZE | bytes.readUnsignedByte();
            headBytes++;
        }
        if (headBytes < Integer.BYTES) {
            return null;
        }
        int length = head & Frame.LENGTH_MASK;
        if (length > mostBytes) {
            throw new IOException("a frame of " + length + " bytes");
        }
        if (arena != null && body == null && leased == null) {
            leased = head < 0 ? null : arena.lease(length);
            bytesSinceLeased = leased != null ? 0 : Math.min(SMALL_RUN_BYTES, bytesSinceLeased + length);
        }
        InputStream content = leased != null ? fill(leased, bytes, length) : take(bytes, length);
        if (content == null) {
            return null;
        }
        boolean isControl = head < 0;
        head = 0;
        headBytes = 0;
        return new Frame(isControl, content, length);
    }

    /** Returns the missing part of a leased frame, which the socket fills for {@link #read}; otherwise null. */
    @Nullable
    ByteBuf unfilled() {
        lent = leased == null
                ? null
                : Unpooled.wrappedBuffer(leased.content().position(bodyBytes)).clear();
        return lent;
    }

    boolean expectsLargeFrames() {
        return bytesSinceLeased < SMALL_RUN_BYTES;
    }

    /** Gives up an incomplete frame when the connection has ended. */
    void discard() {
        if (leased != null) {
            leased.release();
            leased = null;
        }
    }

    @SuppressWarnings("ReferenceEquality") // Only the buffer from unfilled() shares the frame's memory.
    private @Nullable LeasedMessage fill(LeasedMessage message, ByteBuf bytes, int length) {
        int more = Math.min(bytes.readableBytes(), length - bodyBytes);
        if (bytes == lent) {
            bytes.skipBytes(more);
        } else {
            bytes.readBytes(message.content().slice(bodyBytes, more));
        }
        bodyBytes += more;
        if (bodyBytes < length) {
            return null;
        }
        leased = null;
        bodyBytes = 0;
        return message;
    }

    /** The whole frame, a quarter, a sixteenth and so on: growing then copies at most a third of it. */
    private int reserved(int length, int arrived) {
        int most = Math.max(reservedUnseen, RESERVED_FOR_ARRIVED * arrived);
        int bytes = length;
        while (bytes > most) {
            bytes = (bytes + RESERVED_FOR_ARRIVED - 1) / RESERVED_FOR_ARRIVED;
        }
        return bytes;
    }

    /** Memory of the frame that has begun. */
    int heldBytes() {
        return body == null ? 0 : body.length;
    }

    private byte[] allocate(int bytes) {
        return arrays == null ? new byte[bytes] : arrays.take(bytes);
    }

    private @Nullable HeldMessage take(ByteBuf bytes, int length) {
        byte[] all = body == null ? allocate(reserved(length, bytes.readableBytes())) : body;
        while (bodyBytes < length && bytes.isReadable()) {
            if (bodyBytes == all.length) {
                all = Arrays.copyOf(all, reserved(length, bodyBytes));
            }
            int more = Math.min(bytes.readableBytes(), Math.min(length, all.length) - bodyBytes);
            bytes.readBytes(all, bodyBytes, more);
            bodyBytes += more;
        }
        if (bodyBytes < length) {
            body = all;
            return null;
        }
        body = null;
        bodyBytes = 0;
        return new HeldMessage(all, length);
    }
}
