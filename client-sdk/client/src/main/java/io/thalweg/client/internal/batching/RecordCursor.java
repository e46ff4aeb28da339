package io.thalweg.client.internal.batching;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the records of one unpacked section, one at a time; what it returns about a record is valid until the next
 * call of {@link #next()}. It finds as many records as the header of the batch announces, or fails. Not thread-safe.
 */
public abstract sealed class RecordCursor permits ProtobufCursor, KafkaCursor {
    static final int ABSENT = -1;

    final byte[] data;
    final int end;
    int position;

    // The current record, which readRecord sets:
    int offsetDelta = -1;
    int keyStart = ABSENT;
    int keyLength;
    int valueStart = ABSENT;
    int valueLength;
    long createTime;

    private final ByteBuffer window;
    private final int count;
    private int found;
    private @Nullable List<Header> headers;
    private int headerCount;
    private int headerBytes;
    private int mostHeaders = Integer.MAX_VALUE;
    private int mostHeaderBytes = Integer.MAX_VALUE;

    RecordCursor(byte[] data, int start, int end, int count) {
        this.data = data;
        this.window = ByteBuffer.wrap(data);
        this.position = start;
        this.end = end;
        this.count = count;
    }

    /**
     * Moves to the next record; false behind the last one that the header announces, whatever follows: the offsets
     * behind it belong to the next batch.
     *
     * @throws IOException if the record is malformed or missing
     */
    public boolean next() throws IOException {
        if (found == count) {
            return false;
        }
        headers = null;
        headerCount = 0;
        headerBytes = 0;
        if (!readRecord()) {
            throw new IOException("the header says " + count + " records, but there are only " + found);
        }
        found++;
        return true;
    }

    /** Reads the record at the position into the fields; false if the section has ended. */
    abstract boolean readRecord() throws IOException;

    /** Counts a header of that encoded size, and returns whether it is within the bounds of {@link #keepHeaders}. */
    final boolean countHeader(int bytes) {
        headerCount++;
        headerBytes += bytes;
        return headerCount <= mostHeaders && headerBytes <= mostHeaderBytes;
    }

    final void keepHeader(String name, int start, int length) {
        if (headers == null) {
            headers = new ArrayList<>();
        }
        headers.add(new Header(name, data, start, length));
    }

    final long varint(int limit) throws IOException {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position >= limit) {
                throw new IOException("a varint extends past the end of its message");
            }
            byte b = data[position++];
            value |= (long) (b & 0x7f) << shift;
            if (b >= 0) {
                return value;
            }
        }
        throw new IOException("a varint is longer than ten bytes");
    }

    /** The offset of the record minus the base offset of its batch. */
    public int offsetDelta() {
        return offsetDelta;
    }

    /** The bytes of the key in a buffer that this cursor reuses, or null if it has none. */
    public @Nullable ByteBuffer key() {
        return keyStart == ABSENT ? null : window.limit(keyStart + keyLength).position(keyStart);
    }

    /** The bytes of the value in a buffer that this cursor reuses, or null if it has none. */
    public @Nullable ByteBuffer value() {
        return valueStart == ABSENT
                ? null
                : window.limit(valueStart + valueLength).position(valueStart);
    }

    public byte @Nullable [] keyBytes() {
        return keyStart == ABSENT ? null : Arrays.copyOfRange(data, keyStart, keyStart + keyLength);
    }

    public byte @Nullable [] valueBytes() {
        return valueStart == ABSENT ? null : Arrays.copyOfRange(data, valueStart, valueStart + valueLength);
    }

    /** Milliseconds since the epoch. */
    public long createTime() {
        return createTime;
    }

    /** From the next record on, leaves out the headers beyond these bounds. */
    public void keepHeaders(int most, int mostBytes) {
        mostHeaders = most;
        mostHeaderBytes = mostBytes;
    }

    /** Counts those that were left out too. */
    public int headerCount() {
        return headerCount;
    }

    public Headers headers() {
        return headers == null ? Headers.empty() : Headers.of(headers);
    }
}
