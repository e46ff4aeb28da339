package io.thalweg.stream;

import io.grpc.KnownLength;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A received message in a {@link FrameArena}. Its memory is reused when the call's listener returns, unless the
 * listener has called {@link #retain}. Only {@link #retain} and {@link #release} are thread-safe.
 */
public final class LeasedMessage extends InputStream implements KnownLength {
    private static final long POISON = 0xdededededededeL;

    private final ByteBuffer memory;
    private final ByteBuffer unread;
    private final Runnable onFree;
    private final AtomicInteger references = new AtomicInteger(1);

    LeasedMessage(ByteBuffer memory, Runnable onFree) {
        this.memory = memory;
        this.unread = memory.duplicate();
        this.onFree = onFree;
    }

    /** Returns a new view of the whole message. */
    public ByteBuffer content() {
        return memory.duplicate();
    }

    /** Keeps the memory until one more {@link #release}. */
    public void retain() {
        if (references.getAndIncrement() <= 0) {
            throw new IllegalStateException("the message was already released");
        }
    }

    public void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("the message was already released");
        }
        if (left == 0) {
            assert poison();
            onFree.run();
        }
    }

    /** With assertions enabled, code that reads released memory fails at once instead of occasionally. */
    private boolean poison() {
        for (int at = 0; at + Long.BYTES <= memory.capacity(); at += Long.BYTES) {
            memory.putLong(at, POISON);
        }
        return true;
    }

    @Override
    public int available() {
        return unread.remaining();
    }

    @Override
    public int read() {
        return unread.hasRemaining() ? Byte.toUnsignedInt(unread.get()) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
        if (length > 0 && !unread.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, unread.remaining());
        unread.get(target, offset, count);
        return count;
    }
}
