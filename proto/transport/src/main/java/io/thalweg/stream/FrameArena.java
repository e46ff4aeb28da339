package io.thalweg.stream;

import io.grpc.CallOptions;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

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

    private final int blocks;

    // Guarded by this.
    private final BitSet used = new BitSet();
    private @Nullable ByteBuffer memory;

    public FrameArena(int bytes) {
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

    private LeasedMessage take(int from, int count, int bytes) {
        ByteBuffer all = memory;
        if (all == null) {
            all = ByteBuffer.allocateDirect(blocks * BLOCK_BYTES);
            memory = all;
        }
        used.set(from, from + count);
        return new LeasedMessage(all.slice(from * BLOCK_BYTES, bytes), () -> free(from, count));
    }

    private synchronized void free(int from, int count) {
        used.clear(from, from + count);
    }

    /** Returns the bytes that messages currently occupy. */
    public synchronized long usedBytes() {
        return (long) used.cardinality() * BLOCK_BYTES;
    }
}
