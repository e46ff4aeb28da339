package io.thalweg.stream;

import io.grpc.CallOptions;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A fixed amount of direct memory into which direct streams receive large messages. The socket writes a message into
 * this memory, so it is neither copied nor garbage collected. Messages that do not fit are received on the heap.
 *
 * <p>The lowest free range is always used, because it is the most likely to be in the CPU's cache. The memory is
 * allocated for the first large message. Thread-safe.
 */
public final class FrameArena {
    /** The arena for the responses of a call. They reach the call's marshaller as a {@link LeasedMessage}. */
    public static final CallOptions.Key<FrameArena> OPTION = CallOptions.Key.create("thalweg.frame-arena");

    /** The unit of allocation. Smaller messages are cheap to copy, and many of them arrive in one read. */
    static final int BLOCK_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FrameArena.class);

    private final int blocks;
    private final IntFunction<ByteBuffer> allocator;

    // Guarded by this.
    private final BitSet used = new BitSet();
    private @Nullable ByteBuffer memory;
    private boolean refused;

    public FrameArena(int bytes) {
        this(bytes, ByteBuffer::allocateDirect);
    }

    FrameArena(int bytes, IntFunction<ByteBuffer> allocator) {
        this.allocator = allocator;
        this.blocks = bytes / BLOCK_BYTES;
    }

    /** Returns memory for a message, or null if the message is small or there is no room. */
    @Nullable
    LeasedMessage lease(int bytes) {
        return bytes < BLOCK_BYTES ? null : firstFit(bytes, (bytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
    }

    private synchronized @Nullable LeasedMessage firstFit(int bytes, int count) {
        for (int from = used.nextClearBit(0); from + count <= blocks; ) {
            int taken = used.nextSetBit(from);
            if (taken < 0 || taken >= from + count) {
                return take(from, count, bytes);
            }
            from = used.nextClearBit(taken);
        }
        return null;
    }

    private @Nullable LeasedMessage take(int from, int count, int bytes) {
        ByteBuffer all = memory();
        if (all == null) {
            return null;
        }
        used.set(from, from + count);
        return new LeasedMessage(all.slice(from * BLOCK_BYTES, bytes), () -> free(from, count));
    }

    /** Allocates only once, because each failed attempt blocks the event loop for half a second. */
    private @Nullable ByteBuffer memory() {
        if (memory == null && !refused) {
            try {
                memory = allocator.apply(blocks * BLOCK_BYTES);
            } catch (OutOfMemoryError e) {
                refused = true;
                LOG.warn("Large messages are received on the heap; raise -XX:MaxDirectMemorySize: {}", e.getMessage());
            }
        }
        return memory;
    }

    private synchronized void free(int from, int count) {
        used.clear(from, from + count);
    }

    /** Returns the bytes that messages currently occupy. */
    public synchronized long usedBytes() {
        return (long) used.cardinality() * BLOCK_BYTES;
    }
}
