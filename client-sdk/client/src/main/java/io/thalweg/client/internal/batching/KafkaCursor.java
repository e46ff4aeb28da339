package io.thalweg.client.internal.batching;

import io.thalweg.codec.varint.Varints;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Reads records in Kafka's encoding (docs/design/protocols.md). It yields the records that a broker's conversion
 * yields for older clients: a null header value is empty, and only a sparse batch takes offsets from its records.
 */
final class KafkaCursor extends RecordCursor {
    /** A header takes two bytes in a batch, and 50 times as many on the heap. */
    static final int MAX_HEADERS = 100_000;

    private static final int MAX_INT_BYTES = 5;

    private final long baseTime;
    private final boolean logAppendTime;
    private final int lastOffsetDelta;
    private final boolean sparse;

    KafkaCursor(byte[] data, int start, int end, FetchedBatch batch) {
        super(data, start, end, batch.recordCount());
        this.logAppendTime = batch.hasLogAppendTime();
        this.baseTime = logAppendTime ? batch.maxCreateTime() : batch.baseCreateTime();
        this.lastOffsetDelta = batch.lastOffsetDelta();
        this.sparse = lastOffsetDelta != batch.recordCount() - 1;
    }

    @Override
    boolean readRecord() throws IOException {
        if (position == end) {
            return false;
        }
        int length = number(end);
        int recordEnd = position + within(length, end);
        // The attributes of a record have no meaning.
        take(1, recordEnd);
        long timeDelta = Varints.unzigzag(varint(recordEnd));
        createTime = logAppendTime ? baseTime : baseTime + timeDelta;
        int storedDelta = number(recordEnd);
        keyLength = number(recordEnd);
        keyStart = keyLength == ABSENT ? ABSENT : take(keyLength, recordEnd);
        valueLength = number(recordEnd);
        valueStart = valueLength == ABSENT ? ABSENT : take(valueLength, recordEnd);
        readHeaders(recordEnd);
        int delta = sparse ? storedDelta : offsetDelta + 1;
        if (delta <= offsetDelta || delta > lastOffsetDelta) {
            throw new IOException("offset delta " + delta + " follows " + offsetDelta + " in a batch whose last is "
                    + lastOffsetDelta);
        }
        offsetDelta = delta;
        return true;
    }

    private void readHeaders(int recordEnd) throws IOException {
        int count = number(recordEnd);
        if (count < 0 || count > MAX_HEADERS) {
            throw new IOException("a record has " + count + " headers; the maximum is " + MAX_HEADERS);
        }
        for (int i = 0; i < count; i++) {
            int begin = position;
            int nameLength = number(recordEnd);
            int nameStart = take(nameLength, recordEnd);
            int length = number(recordEnd);
            int size = length == ABSENT ? 0 : length;
            int start = take(size, recordEnd);
            if (countHeader(position - begin)) {
                keepHeader(new String(data, nameStart, nameLength, StandardCharsets.UTF_8), start, size);
            }
        }
        if (position != recordEnd) {
            throw new IOException("a record does not end after its " + count + " headers");
        }
    }

    /** Advances past a field, and returns where it starts. */
    private int take(int length, int limit) throws IOException {
        int start = position;
        position += within(length, limit);
        return start;
    }

    private int within(int length, int limit) throws IOException {
        if (length < 0 || length > limit - position) {
            throw new IOException("a length is " + length + ", but " + (limit - position) + " bytes are left");
        }
        return length;
    }

    private int number(int limit) throws IOException {
        int start = position;
        long value = Varints.unzigzag(varint(limit));
        if (value != (int) value || position - start > MAX_INT_BYTES) {
            throw new IOException("a number is longer than 32 bits");
        }
        return (int) value;
    }
}
