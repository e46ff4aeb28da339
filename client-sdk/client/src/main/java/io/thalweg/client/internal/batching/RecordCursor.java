package io.thalweg.client.internal.batching;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the records of one unpacked section, one at a time; what it returns about a record is valid until the next
 * call of {@link #next()}. It finds as many records as the header of the batch announces, or fails. Not thread-safe.
 */
public final class RecordCursor {
    private static final int ABSENT = -1;

    private final byte[] data;
    private final ByteBuffer window;
    private final int end;
    private final long baseTime;
    private final int count;
    private int position;
    private int found;

    private int keyStart = ABSENT;
    private int keyLength;
    private int valueStart = ABSENT;
    private int valueLength;
    private long createTime;
    private @Nullable List<Header> headers;
    private int headerCount;
    private int headerBytes;
    private int mostHeaders = Integer.MAX_VALUE;
    private int mostHeaderBytes = Integer.MAX_VALUE;

    RecordCursor(byte[] data, int start, int end, long baseTime, int count) {
        this.data = data;
        this.window = ByteBuffer.wrap(data);
        this.position = start;
        this.end = end;
        this.baseTime = baseTime;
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
        while (position < end) {
            int tag = tag(end);
            if (tag != Wire.FIELD_1_BYTES) {
                skip(tag, end);
                continue;
            }
            int length = length(end);
            readRecord(position + length);
            found++;
            return true;
        }
        throw new IOException("the header says " + count + " records, but there are only " + found);
    }

    private void readRecord(int recordEnd) throws IOException {
        keyStart = ABSENT;
        valueStart = ABSENT;
        headers = null;
        headerCount = 0;
        headerBytes = 0;
        createTime = baseTime;
        while (position < recordEnd) {
            int tag = tag(recordEnd);
            switch (tag) {
                case Wire.FIELD_1_BYTES -> {
                    keyLength = length(recordEnd);
                    keyStart = position;
                    position += keyLength;
                }
                case Wire.FIELD_2_BYTES -> {
                    valueLength = length(recordEnd);
                    valueStart = position;
                    position += valueLength;
                }
                case Wire.FIELD_3_BYTES -> {
                    int length = length(recordEnd);
                    addHeader(position + length);
                }
                case Wire.FIELD_4_VARINT -> createTime = baseTime + Wire.unZigZag(varint(recordEnd));
                default -> skip(tag, recordEnd);
            }
        }
    }

    private void addHeader(int headerEnd) throws IOException {
        headerCount++;
        headerBytes += headerEnd - position;
        if (headerCount > mostHeaders || headerBytes > mostHeaderBytes) {
            position = headerEnd;
            return;
        }
        String name = "";
        int start = position;
        int size = 0;
        while (position < headerEnd) {
            int tag = tag(headerEnd);
            if (tag == Wire.FIELD_1_BYTES) {
                int length = length(headerEnd);
                name = new String(data, position, length, StandardCharsets.UTF_8);
                position += length;
            } else if (tag == Wire.FIELD_2_BYTES) {
                size = length(headerEnd);
                start = position;
                position += size;
            } else {
                skip(tag, headerEnd);
            }
        }
        if (headers == null) {
            headers = new ArrayList<>();
        }
        headers.add(new Header(name, data, start, size));
    }

    private void skip(int tag, int limit) throws IOException {
        switch (tag & 7) {
            case Wire.TYPE_VARINT -> varint(limit);
            case Wire.TYPE_FIXED64 -> position += 8;
            case Wire.TYPE_BYTES -> {
                int length = length(limit);
                position += length;
            }
            case Wire.TYPE_FIXED32 -> position += 4;
            default -> throw new IOException("unknown protobuf wire type in tag " + tag);
        }
        if (position > limit) {
            throw new IOException("a field extends past the end of its message");
        }
    }

    private int tag(int limit) throws IOException {
        long tag = varint(limit);
        if (tag <= 7 || tag > 0xffffffffL) {
            throw new IOException("no protobuf field has the tag " + tag);
        }
        return (int) tag;
    }

    private int length(int limit) throws IOException {
        long length = varint(limit);
        if (length < 0 || length > limit - position) {
            throw new IOException("a field of " + length + " bytes extends past the end of its message");
        }
        return (int) length;
    }

    private long varint(int limit) throws IOException {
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
