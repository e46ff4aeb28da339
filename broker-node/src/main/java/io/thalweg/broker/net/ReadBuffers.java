package io.thalweg.broker.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.thalweg.stream.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Memory for reads from the disk, of which a few large buffers are kept. Netty's pool frees a chunk as soon as it is
 * empty, so it would allocate and clear one for nearly every answer to a consumer that catches up. Thread-safe.
 */
final class ReadBuffers implements Payload.Source, AutoCloseable {
    /** What consumers ask of a partition by default. A buffer grows to twice that for those that ask for more. */
    static final int KEPT_BYTES = 1 << 20;

    static final int MOST_KEPT = 8;

    /** Smaller buffers share a chunk with many others. */
    private static final int LEAST_BYTES = KEPT_BYTES / 4;

    private final ByteBufAllocator pool;

    /** One is free while this list has the only reference to it. */
    @GuardedBy("this")
    private final List<ByteBuf> kept = new ArrayList<>();

    @GuardedBy("this")
    private boolean closed;

    ReadBuffers(ByteBufAllocator pool) {
        this.pool = pool;
    }

    @Override
    public Payload allocate(int bytes) {
        ByteBuf lent = bytes >= LEAST_BYTES && bytes <= 2 * KEPT_BYTES ? lend(bytes) : null;
        return Payload.of(lent != null ? lent : pool.directBuffer(bytes, bytes).writerIndex(bytes));
    }

    private synchronized @Nullable ByteBuf lend(int bytes) {
        for (ByteBuf buffer : kept) {
            if (buffer.refCnt() == 1) {
                return slice(buffer, bytes);
            }
        }
        if (closed || kept.size() == MOST_KEPT) {
            return null;
        }
        ByteBuf buffer = pool.directBuffer(KEPT_BYTES, 2 * KEPT_BYTES);
        kept.add(buffer);
        return slice(buffer, bytes);
    }

    private static ByteBuf slice(ByteBuf free, int bytes) {
        return (bytes > free.capacity() ? free.capacity(free.maxCapacity()) : free).retainedSlice(0, bytes);
    }

    /** Buffers that are lent go back to the pool when their holders release them. */
    @Override
    public synchronized void close() {
        closed = true;
        kept.forEach(ByteBuf::release);
        kept.clear();
    }
}
