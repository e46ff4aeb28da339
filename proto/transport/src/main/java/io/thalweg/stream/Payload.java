package io.thalweg.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The end of a message in memory outside of the heap, from where it goes to the socket without a copy. Whoever has it
 * gives it back by {@link #close}, once the message is sent or not wanted any more. Thread-safe.
 */
public final class Payload implements AutoCloseable {
    private final AtomicReference<@Nullable ByteBuf> held;
    private final ByteBuffer bytes;

    /** Where payloads come from. */
    @FunctionalInterface
    public interface Source {
        /** A payload with room for so many bytes, which are what was there before. */
        Payload allocate(int bytes);

        /** Payloads from a pool of buffers. */
        static Source of(ByteBufAllocator pool) {
            return bytes -> new Payload(pool.directBuffer(bytes, bytes).writerIndex(bytes));
        }
    }

    private Payload(ByteBuf buffer) {
        this.held = new AtomicReference<>(buffer);
        this.bytes = buffer.nioBuffer();
    }

    /** The readable bytes of a direct buffer, which it releases in the end. */
    public static Payload of(ByteBuf buffer) {
        return new Payload(buffer);
    }

    /** All of the memory; nobody touches it after {@link #close}. */
    public ByteBuffer bytes() {
        return bytes;
    }

    int length() {
        return bytes.capacity();
    }

    /** Who takes the buffer releases it. */
    @Nullable
    ByteBuf take() {
        return held.getAndSet(null);
    }

    @Override
    public void close() {
        ByteBuf buffer = take();
        if (buffer != null) {
            buffer.release();
        }
    }
}
