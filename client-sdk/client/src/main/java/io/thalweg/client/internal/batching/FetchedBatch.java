package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One batch as it came from a broker, somewhere in an array. Reading the header costs nothing; checksum and records are
 * looked at when asked for.
 */
public final class FetchedBatch {
    /** No batch may hold more than this after decompression. */
    static final int MAX_SECTION_BYTES = 64 << 20;

    private final byte[] data;
    private final int start;
    private final ByteBuffer header;
    private final int length;
    private boolean verified;

    private FetchedBatch(byte[] data, int start, int length) {
        this.data = data;
        this.start = start;
        this.header = ByteBuffer.wrap(data);
        this.length = length;
    }

    /**
     * The batch that begins at {@code start}.
     *
     * @throws ThalwegException with {@code CORRUPT_BATCH} if none fits between start and end
     */
    public static FetchedBatch at(byte[] data, int start, int end, TopicPartition partition) {
        int available = end - start;
        if (available < BatchHeader.LENGTH) {
            throw corrupt(partition, -1, "only " + available + " bytes are left");
        }
        ByteBuffer buffer = ByteBuffer.wrap(data);
        int length = buffer.getInt(start + BatchHeader.TOTAL_LENGTH);
        if (length < BatchHeader.LENGTH || length > available) {
            throw corrupt(partition, -1, "its length is " + length + ", but " + available + " bytes are left");
        }
        return new FetchedBatch(data, start, length);
    }

    public int length() {
        return length;
    }

    public long baseOffset() {
        return header.getLong(start + BatchHeader.BASE_OFFSET);
    }

    /** Offset of the record after the last one. */
    public long nextOffset() {
        return baseOffset() + lastOffsetDelta() + 1;
    }

    public long leaderEpoch() {
        return header.getLong(start + BatchHeader.LEADER_EPOCH);
    }

    public long appendTime() {
        return header.getLong(start + BatchHeader.APPEND_TIME);
    }

    public int recordCount() {
        return header.getInt(start + BatchHeader.RECORD_COUNT);
    }

    int lastOffsetDelta() {
        return header.getInt(start + BatchHeader.LAST_OFFSET_DELTA);
    }

    long baseCreateTime() {
        return header.getLong(start + BatchHeader.BASE_CREATE_TIME);
    }

    long maxCreateTime() {
        return header.getLong(start + BatchHeader.MAX_CREATE_TIME);
    }

    boolean hasLogAppendTime() {
        return (data[start + BatchHeader.FLAGS] & BatchHeader.LOG_APPEND_TIME_FLAG) != 0;
    }

    private boolean hasKafkaRecords() {
        return (attributes() & BatchHeader.KAFKA_RECORDS_BIT) != 0;
    }

    /** The codec of the Kafka records; null if the records are protobuf, or the codec is unknown. */
    @Nullable
    Codec kafkaCodec() {
        return hasKafkaRecords() ? Codec.ofId(attributes() & BatchHeader.CODEC_MASK) : null;
    }

    public long producerId() {
        return header.getLong(start + BatchHeader.PRODUCER_ID);
    }

    public int producerEpoch() {
        return header.getInt(start + BatchHeader.PRODUCER_EPOCH);
    }

    public long baseSequence() {
        return header.getLong(start + BatchHeader.BASE_SEQUENCE);
    }

    /** Written by brokers for themselves: its records are not shown, its offsets count. */
    public boolean isControl() {
        return (attributes() & BatchHeader.CONTROL_BIT) != 0;
    }

    private int attributes() {
        return header.getShort(start + BatchHeader.ATTRIBUTES);
    }

    /**
     * Verifies the checksum and the header. Before that, nothing that the header says can be relied on.
     *
     * @throws ThalwegException with {@code CORRUPT_BATCH}
     */
    public void verify(BatchSeed seed, TopicPartition partition) {
        if (verified) {
            return;
        }
        if (data[start] == BatchHeader.MAGIC_1 && !checksumsMatch(data, start, start + length, seed)) {
            throw corrupt(partition, baseOffset(), "its checksum does not match");
        }
        verifyHeader(partition);
    }

    /** Whether the range consists of whole batches with correct checksums. */
    public static boolean checksumsMatch(byte[] data, int start, int end, BatchSeed seed) {
        ByteBuffer buffer = ByteBuffer.wrap(data);
        int at = start;
        while (end - at >= BatchHeader.LENGTH) {
            int length = buffer.getInt(at + BatchHeader.TOTAL_LENGTH);
            if (length < BatchHeader.LENGTH
                    || length > end - at
                    || seed.checksum(data, at, length) != buffer.getInt(at + BatchHeader.CRC)) {
                return false;
            }
            at += length;
        }
        return at == end;
    }

    /** As {@link #verify}, for a batch whose checksum is known to be correct. */
    public void verifyHeader(TopicPartition partition) {
        if (data[start] != BatchHeader.MAGIC_1) {
            throw corrupt(partition, baseOffset(), "its magic is " + data[start]);
        }
        int unknown = attributes() & ~BatchHeader.KNOWN_ATTRIBUTES;
        if (unknown != 0) {
            throw unreadable(partition, baseOffset(), "its attributes have unknown bits: " + unknown, null);
        }
        int count = recordCount();
        int delta = lastOffsetDelta();
        boolean fits = hasKafkaRecords() ? delta >= count - 1 : delta == count - 1;
        if (count < 1 || count > BatchHeader.MAX_RECORDS || !fits) {
            String what = "its header says " + count + " records with a last offset delta of " + delta;
            throw corrupt(partition, baseOffset(), what);
        }
        verified = true;
    }

    /**
     * Verifies the batch, if that was not done, and unpacks its records.
     *
     * @throws ThalwegException with {@code CORRUPT_BATCH}
     */
    public RecordCursor records(BatchSeed seed, TopicPartition partition) {
        return records(seed, partition, MAX_SECTION_BYTES);
    }

    /** As the other, for a reader with little memory: it also fails if they unpack to more than that. */
    public RecordCursor records(BatchSeed seed, TopicPartition partition, int mostBytes) {
        verify(seed, partition);
        int section = start + BatchHeader.LENGTH;
        try {
            int codecId = attributes() & BatchHeader.CODEC_MASK;
            Codec codec = Codec.ofId(codecId);
            if (codec == null) {
                throw new IOException("unknown codec " + codecId);
            }
            if (codec == Codec.NONE) {
                return cursor(data, section, start + length);
            }
            CodecLibrary library = CodecLibrary.of(codec);
            byte[] unpacked = hasKafkaRecords()
                    ? library.decompressKafkaRecords(data, section, length - BatchHeader.LENGTH, mostBytes)
                    : library.decompress(data, section, length - BatchHeader.LENGTH, mostBytes);
            return cursor(unpacked, 0, unpacked.length);
        } catch (ThalwegException e) {
            throw e; // The batch is intact, so it must not be skipped.
        } catch (IOException | RuntimeException e) {
            throw unreadable(partition, baseOffset(), "it cannot be decompressed: " + e.getMessage(), e);
        }
    }

    private RecordCursor cursor(byte[] section, int from, int to) {
        return hasKafkaRecords()
                ? new KafkaCursor(section, from, to, this)
                : new ProtobufCursor(section, from, to, this);
    }

    /** What to throw when the record at that offset cannot be read. */
    public ThalwegException malformed(TopicPartition partition, long offset, IOException cause) {
        String what = "its record at offset " + offset + " cannot be read: " + cause.getMessage();
        return unreadable(partition, offset, what, cause);
    }

    /** For a batch whose checksum matches: reading it again cannot help, and its end offset can be trusted. */
    private ThalwegException unreadable(TopicPartition partition, long offset, String what, @Nullable Throwable cause) {
        String remedy = "; to skip the rest of the batch, seek to offset " + nextOffset();
        return corrupt(partition, offset, what + remedy, Map.of("nextOffset", Long.toString(nextOffset())), cause);
    }

    private static ThalwegException corrupt(TopicPartition partition, long offset, String what) {
        return corrupt(partition, offset, what, Map.of(), null);
    }

    private static ThalwegException corrupt(
            TopicPartition partition, long offset, String what, Map<String, String> more, @Nullable Throwable cause) {
        Map<String, String> details = new HashMap<>(more);
        details.put("topic", partition.topic());
        details.put("partition", Integer.toString(partition.partition()));
        details.put("offset", Long.toString(offset));
        String message = "corrupt batch at offset " + offset + " of " + partition + ": " + what;
        return ThalwegException.of(ErrorReason.CORRUPT_BATCH, message, details, cause);
    }
}
