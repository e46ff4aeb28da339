package io.thalweg.client.internal.batching;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.varint.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Builds Kafka records, valid or not, as docs/design/protocols.md#batch-format specifies them. */
public final class KafkaSections {
    static final long BASE_OFFSET = 100;
    static final long BASE_TIME = 5_000;
    static final long MAX_TIME = 9_000;

    private KafkaSections() {}

    /** A record without key and headers. */
    public static byte[] record(int offsetDelta, long timeDelta, String value) {
        return withLength(0, timeDelta, offsetDelta, -1, value, 0);
    }

    /** The fields after their total length. */
    static byte[] withLength(Object... fields) {
        byte[] body = concat(fields);
        return concat(body.length, body);
    }

    /** Concatenates numbers as zigzag varints, strings after their lengths, and arrays as they are. */
    public static byte[] concat(Object... fields) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (Object field : fields) {
            if (field instanceof Number number) {
                byte[] varint = new byte[10];
                out.write(varint, 0, Varints.write(varint, 0, Varints.zigzag(number.longValue())));
            } else if (field instanceof String text) {
                out.writeBytes(withLength((Object) text.getBytes(StandardCharsets.UTF_8)));
            } else {
                out.writeBytes((byte[]) field);
            }
        }
        return out.toByteArray();
    }

    /** A batch without its checksum. */
    static byte[] batch(Codec codec, int count, int lastOffsetDelta, byte[] section) {
        return ByteBuffer.allocate(BatchHeader.LENGTH + section.length)
                .put(BatchHeader.MAGIC, BatchHeader.MAGIC_1)
                .putShort(BatchHeader.ATTRIBUTES, (short) (BatchHeader.KAFKA_RECORDS_BIT | codec.id()))
                .putInt(BatchHeader.TOTAL_LENGTH, BatchHeader.LENGTH + section.length)
                .putLong(BatchHeader.BASE_OFFSET, BASE_OFFSET)
                .putInt(BatchHeader.RECORD_COUNT, count)
                .putInt(BatchHeader.LAST_OFFSET_DELTA, lastOffsetDelta)
                .putLong(BatchHeader.BASE_CREATE_TIME, BASE_TIME)
                .putLong(BatchHeader.MAX_CREATE_TIME, MAX_TIME)
                .put(BatchHeader.LENGTH, section)
                .array();
    }
}
