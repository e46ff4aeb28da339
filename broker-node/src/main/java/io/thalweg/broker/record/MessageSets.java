package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.function.Predicate;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's message formats 0 and 1, which clients used before Kafka 0.11. Nothing is stored in them. A message set is a
 * sequence of these entries; a compressed message has another set as its value. Pure.
 *
 * <pre>
 * offset (8), length (4), CRC-32 (4), format (1), attributes (1), timestamp (8, only format 1), key, value
 * </pre>
 */
public final class MessageSets {
    /** The offset and the length, which counts the bytes that follow it. */
    static final int PREFIX_BYTES = 12;

    /** The most that an entry adds to its key and value. */
    static final int MAX_OVERHEAD_BYTES = 34;

    static final int LENGTH_OFFSET = 8;
    static final int FORMAT_OFFSET = 16;
    static final int ATTRIBUTES_OFFSET = 17;
    static final int LOG_APPEND_TIME_BIT = 1 << 3;

    private MessageSets() {}

    /** Whether the bytes begin like a message set. A batch of format 2 has its format at the same index. */
    public static boolean isSet(ByteBuffer bytes) {
        return bytes.remaining() > FORMAT_OFFSET && (bytes.get(bytes.position() + FORMAT_OFFSET) & ~1) == 0;
    }

    /** Whether unchecked bytes are a message set whose conversion may have to decompress. */
    public static boolean isCompressed(ByteBuffer bytes) {
        long at = isSet(bytes) ? bytes.position() : bytes.limit();
        while (at + ATTRIBUTES_OFFSET < bytes.limit()) {
            if ((bytes.get((int) at + ATTRIBUTES_OFFSET) & BatchHeader.CODEC_MASK) != Codec.NONE.id()) {
                return true;
            }
            at += PREFIX_BYTES + Integer.toUnsignedLong(bytes.getInt((int) at + LENGTH_OFFSET));
        }
        return false;
    }

    /**
     * As {@link KafkaConversion#of}, but returns uncompressed messages. They have no headers, and in format 0 no
     * timestamps.
     */
    public static KafkaConversion of(
            RecordBatch stored, int format, long fromOffset, int maxBytes, Predicate<RecordWalk> omitted) {
        SectionWriter writer = new SectionWriter(Math.max(0, Math.min(maxBytes, stored.length())));
        int records = 0;
        long nextOffset = stored.nextOffset();
        long lastOffset = 0;
        try (RecordWalk walk = RecordWalk.of(stored)) {
            while (walk.next()) {
                if (walk.offset() < fromOffset || omitted.test(walk)) {
                    continue;
                }
                if (records > 0 && writer.size() + entryBytes(walk, format) > maxBytes) {
                    nextOffset = walk.offset();
                    break;
                }
                write(walk, format, stored.hasLogAppendTime(), writer);
                lastOffset = walk.offset();
                records++;
            }
        } catch (MalformedBatchException e) {
            if (records == 0) {
                throw e;
            }
            nextOffset = lastOffset + 1;
        }
        // A response holds the result of every batch, so none may keep the writer's spare room.
        return new KafkaConversion(ByteBuffer.wrap(writer.copyFrom(0)), records, nextOffset);
    }

    private static int entryBytes(RecordWalk walk, int format) {
        return MAX_OVERHEAD_BYTES
                - (format == 0 ? Long.BYTES : 0)
                + Math.max(0, walk.keyLength())
                + Math.max(0, walk.valueLength());
    }

    private static void write(RecordWalk walk, int format, boolean logAppendTime, SectionWriter writer) {
        int start = writer.size();
        writer.zeros(entryBytes(walk, format));
        ByteBuffer entry = writer.from(start);
        entry.putLong(walk.offset())
                .putInt(entry.limit() - PREFIX_BYTES)
                .position(FORMAT_OFFSET)
                .put((byte) format)
                .put((byte) (format > 0 && logAppendTime ? LOG_APPEND_TIME_BIT : 0));
        if (format > 0) {
            entry.putLong(walk.createTimeMillis());
        }
        putField(entry, walk.key());
        putField(entry, walk.value());
        entry.putInt(PREFIX_BYTES, crc(entry.position(FORMAT_OFFSET)));
    }

    private static void putField(ByteBuffer entry, @Nullable ByteBuffer field) {
        if (field == null) {
            entry.putInt(RecordWalk.ABSENT);
        } else {
            entry.putInt(field.remaining()).put(field);
        }
    }

    /** CRC-32 of what remains in a buffer, which is used up. */
    static int crc(ByteBuffer bytes) {
        CRC32 crc = new CRC32();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
