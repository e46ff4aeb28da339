package io.thalweg.client.internal.batching;

import io.thalweg.client.api.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A serialized record on its way into a batch. The arrays are those of the caller: a batch copies them, and who keeps a
 * record otherwise asks for {@link #owned}.
 */
public final class RawRecord {
    /** Upper bound on what a record adds to its fields: tags, lengths and the create time. */
    private static final int MAX_OVERHEAD = 28;

    private final byte @Nullable [] key;
    private final byte @Nullable [] value;
    private final byte[] headers;
    private final long createTime;
    private final boolean redelivery;

    public RawRecord(byte @Nullable [] key, byte @Nullable [] value, Headers headers, long createTime) {
        this(key, value, EncodedHeaders.encode(headers), createTime);
    }

    RawRecord(byte @Nullable [] key, byte @Nullable [] value, byte[] headers, long createTime) {
        this(key, value, headers, createTime, false);
    }

    private RawRecord(
            byte @Nullable [] key, byte @Nullable [] value, byte[] headers, long createTime, boolean redelivery) {
        this.redelivery = redelivery;
        this.key = key;
        this.value = value;
        this.headers = headers;
        this.createTime = createTime;
    }

    /** This record in arrays of its own. */
    public RawRecord owned() {
        return new RawRecord(copy(key), copy(value), headers, createTime, redelivery);
    }

    /** This record, marked as a dead letter that returns to its topic. */
    RawRecord asRedelivery() {
        return new RawRecord(key, value, headers, createTime, true);
    }

    boolean isRedelivery() {
        return redelivery;
    }

    private static byte @Nullable [] copy(byte @Nullable [] bytes) {
        return bytes == null ? null : bytes.clone();
    }

    public byte @Nullable [] key() {
        return key;
    }

    public byte @Nullable [] value() {
        return value;
    }

    /** The headers in wire form. */
    byte[] headers() {
        return headers;
    }

    /** Milliseconds since the epoch. */
    public long createTime() {
        return createTime;
    }

    /** Upper bound on the bytes that the record takes in a batch. */
    public int maxSize() {
        long size = (long) length(key) + length(value) + headers.length + MAX_OVERHEAD;
        return (int) Math.min(size, Integer.MAX_VALUE);
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
