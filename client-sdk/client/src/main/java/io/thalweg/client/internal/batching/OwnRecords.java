package io.thalweg.client.internal.batching;

import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads back what a {@link BatchEncoder} has written, field for field in the order in which it writes them. Not
 * thread-safe.
 */
final class OwnRecords {
    private final ByteBuffer data;

    private OwnRecords(ByteBuffer data) {
        this.data = data;
    }

    static List<RawRecord> read(byte[] data, int start, int end, long baseCreateTime) {
        OwnRecords reader = new OwnRecords(ByteBuffer.wrap(data, start, end - start));
        List<RawRecord> records = new ArrayList<>();
        while (reader.data.hasRemaining()) {
            records.add(reader.next(baseCreateTime));
        }
        return records;
    }

    private RawRecord next(long baseCreateTime) {
        int length = (int) field();
        int end = data.position() + length;
        byte[] key = isAt(Wire.FIELD_1_BYTES, end) ? bytes() : null;
        byte[] value = isAt(Wire.FIELD_2_BYTES, end) ? bytes() : null;
        int headers = data.position();
        while (isAt(Wire.FIELD_3_BYTES, end)) {
            int size = (int) field();
            data.position(data.position() + size);
        }
        byte[] encodedHeaders = new byte[data.position() - headers];
        data.get(headers, encodedHeaders);
        long delta = isAt(Wire.FIELD_4_VARINT, end) ? Varints.unzigzag(field()) : 0;
        return new RawRecord(key, value, encodedHeaders, baseCreateTime + delta);
    }

    private boolean isAt(int tag, int end) {
        return data.position() < end && data.get(data.position()) == tag;
    }

    private byte[] bytes() {
        byte[] bytes = new byte[(int) field()];
        data.get(bytes);
        return bytes;
    }

    /** Skips a tag, and reads the number or length that follows it. */
    private long field() {
        data.get();
        return Varints.read(data);
    }
}
