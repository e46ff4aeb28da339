package io.thalweg.broker.kafka.socket;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;

/**
 * Lets a socket read the rest of a large frame directly into the frame's memory. That saves a copy, and takes fewer
 * system calls. All other reads get buffers of an adaptive size.
 */
final class FrameReads extends AdaptiveRecvByteBufAllocator {
    /** Netty's default for a socket. */
    private static final int MAX_READS_PER_WAKE_UP = 16;

    private final KafkaChannel frames;

    FrameReads(KafkaChannel frames, int minBytes, int initialBytes, int maxBytes) {
        super(minBytes, initialBytes, maxBytes);
        this.frames = frames;
        maxMessagesPerRead(MAX_READS_PER_WAKE_UP);
    }

    @Override
    @SuppressWarnings("deprecation") // Netty's own signature has the deprecated type.
    public Handle newHandle() {
        return new DelegatingHandle(super.newHandle()) {
            @Override
            public ByteBuf allocate(ByteBufAllocator memory) {
                ByteBuf rest = frames.lendRestOfFrame();
                return rest != null ? rest : super.allocate(memory);
            }
        };
    }
}
