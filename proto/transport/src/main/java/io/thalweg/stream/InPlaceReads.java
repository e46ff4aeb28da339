package io.thalweg.stream;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.RecvByteBufAllocator;

/** Lets a plaintext socket read the rest of a large frame directly into the frame's {@link FrameArena} memory. */
final class InPlaceReads implements RecvByteBufAllocator {
    /** The bytes that arrive together with a frame's length are copied, so that read is kept short. */
    private static final int LENGTH_READ_BYTES = 2 << 10;

    private final FrameReader reader;
    private final RecvByteBufAllocator otherReads;

    InPlaceReads(FrameReader reader, RecvByteBufAllocator otherReads) {
        this.reader = reader;
        this.otherReads = otherReads;
    }

    @Override
    @SuppressWarnings("deprecation") // Netty deprecates Handle, but this method must return one.
    public Handle newHandle() {
        return new DelegatingHandle(otherReads.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator memory) {
                ByteBuf rest = reader.unfilled();
                if (rest != null) {
                    return rest;
                }
                return reader.expectsLargeFrames() ? memory.ioBuffer(LENGTH_READ_BYTES) : super.allocate(memory);
            }
        };
    }
}
