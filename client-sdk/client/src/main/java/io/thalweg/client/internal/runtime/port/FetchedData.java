package io.thalweg.client.internal.runtime.port;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Whole batches that a broker pushed: {@code length} bytes of an array that belongs to the receiver now. */
public final class FetchedData {
    private final int subscription;
    private final long highWatermark;
    private final long expiredEnd;
    private final byte[] bytes;
    private final int offset;
    private final int length;
    private final boolean unverified;
    private @Nullable Consumer<byte[]> pool;

    /** @param pool takes the array back */
    public FetchedData(
            int subscription,
            long highWatermark,
            long expiredEnd,
            boolean unverified,
            ByteBuffer batches,
            Consumer<byte[]> pool) {
        this.subscription = subscription;
        this.highWatermark = highWatermark;
        this.expiredEnd = expiredEnd;
        this.bytes = batches.array();
        this.offset = batches.arrayOffset() + batches.position();
        this.length = batches.remaining();
        this.unverified = unverified;
        this.pool = pool;
    }

    public int subscription() {
        return subscription;
    }

    public long highWatermark() {
        return highWatermark;
    }

    /** Below this offset, retention has left only scheduled jobs and their neighbors; 0 if the read began above. */
    public long expiredEnd() {
        return expiredEnd;
    }

    /** Whether the broker has left the checksums to the client, which then verifies them on arrival. */
    public boolean unverified() {
        return unverified;
    }

    public byte[] bytes() {
        return bytes;
    }

    public int offset() {
        return offset;
    }

    public int end() {
        return offset + length;
    }

    public int length() {
        return length;
    }

    /** Lets another message use the array, which must not be read afterwards. Further calls do nothing. */
    public void release() {
        Consumer<byte[]> owner = pool;
        pool = null;
        if (owner != null) {
            owner.accept(bytes);
        }
    }
}
