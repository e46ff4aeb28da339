package io.thalweg.broker.tier;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/** The memory for one pass over a segment's blocks. Each result is valid until the next call. */
final class ReusedBuffer implements IntFunction<ByteBuffer> {
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    @Override
    public ByteBuffer apply(int bytes) {
        if (buffer.capacity() < bytes) {
            buffer = ByteBuffer.allocate(bytes);
        }
        return buffer.slice(0, bytes);
    }
}
