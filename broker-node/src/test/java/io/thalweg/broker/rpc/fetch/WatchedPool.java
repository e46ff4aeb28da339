package io.thalweg.broker.rpc.fetch;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.thalweg.stream.Payload;
import java.util.ArrayList;
import java.util.List;

/** Gives memory outside of the heap and remembers it. */
public final class WatchedPool extends PooledByteBufAllocator {
    private final List<ByteBuf> buffers = new ArrayList<>();

    public WatchedPool() {
        super(true);
    }

    public Payload.Source payloads() {
        return Payload.Source.of(this);
    }

    @Override
    protected ByteBuf newDirectBuffer(int capacity, int most) {
        ByteBuf buffer = super.newDirectBuffer(capacity, most);
        buffers.add(buffer);
        return buffer;
    }

    /** What was given out, and how much of that did not come back. */
    public String account() {
        long held = buffers.stream().filter(buffer -> buffer.refCnt() > 0).count();
        return buffers.size() + " given, " + held + " held";
    }
}
