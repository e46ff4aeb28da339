package io.thalweg.client.internal.batching;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds one batch: records are encoded straight into its buffer, sealing adds header and checksum. Not thread-safe.
 * Sealing may be repeated with another stamp, for a batch that was definitely not stored.
 */
public final class BatchEncoder {
    private static final int FIRST_SIZE = 4 << 10;

    /** Bounds the unused memory of a batch that stays smaller than expected. */
    private static final int MAX_GROWTH = 8;

    private final int limit;
    private final int expectedBytes;
    private byte[] buffer;
    private int position = BatchHeader.LENGTH;
    private int count;
    private long baseCreateTime;
    private long maxCreateTime;

    /** A batch that is full at {@code limit} bytes before compression; only its first record may go beyond. */
    public BatchEncoder(int limit) {
        this(limit, 0);
    }

    /** @param expectedBytes the likely size, which the buffer reaches with fewer copies than by doubling */
    public BatchEncoder(int limit, int expectedBytes) {
        this.limit = limit;
        this.expectedBytes = expectedBytes + expectedBytes / MAX_GROWTH;
        this.buffer = new byte[Math.min(limit, FIRST_SIZE) + BatchHeader.LENGTH];
    }

    public boolean hasRoomFor(RawRecord record) {
        return count == 0 || (long) position + record.maxSize() <= limit;
    }

    /** Appends a record; ask {@link #hasRoomFor} before. */
    public void append(RawRecord record) {
        if (count == 0) {
            baseCreateTime = record.createTime();
            maxCreateTime = record.createTime();
        }
        maxCreateTime = Math.max(maxCreateTime, record.createTime());
        ensure(record.maxSize());
        long delta = Varints.zigzag(record.createTime() - baseCreateTime);
        byte[] key = record.key();
        byte[] value = record.value();
        int size = record.headers().length
                + (key == null ? 0 : Wire.bytesFieldSize(key.length))
                + (value == null ? 0 : Wire.bytesFieldSize(value.length))
                + (delta == 0 ? 0 : 1 + Varints.size(delta));
        buffer[position] = Wire.FIELD_1_BYTES;
        int at = Varints.write(buffer, position + 1, size);
        if (key != null) {
            at = Wire.putBytesField(buffer, at, Wire.FIELD_1_BYTES, key);
        }
        if (value != null) {
            at = Wire.putBytesField(buffer, at, Wire.FIELD_2_BYTES, value);
        }
        System.arraycopy(record.headers(), 0, buffer, at, record.headers().length);
        at += record.headers().length;
        if (delta != 0) {
            buffer[at] = Wire.FIELD_4_VARINT;
            at = Varints.write(buffer, at + 1, delta);
        }
        position = at;
        count++;
    }

    private void ensure(int more) {
        int needed = Math.addExact(position, more);
        if (needed > buffer.length) {
            long grown = Math.max(2L * buffer.length, Math.min(expectedBytes, (long) MAX_GROWTH * buffer.length));
            buffer = Arrays.copyOf(buffer, (int) Math.max(needed, Math.min(grown, limit)));
        }
    }

    /** The records so far, in arrays of their own. */
    public List<RawRecord> records() {
        return OwnRecords.read(buffer, BatchHeader.LENGTH, position, baseCreateTime);
    }

    public int count() {
        return count;
    }

    /** Bytes so far, header included. */
    public int size() {
        return position;
    }

    /** Returns the compressed records for {@link #seal}, or null if they are no smaller. Changes nothing. */
    public byte @Nullable [] compress(Codec codec) {
        int length = position - BatchHeader.LENGTH;
        byte[] packed =
                codec == Codec.NONE ? null : CodecLibrary.of(codec).compress(buffer, BatchHeader.LENGTH, length);
        return packed != null && packed.length < length ? packed : null;
    }

    /** Compresses the records, if that makes them smaller, and completes header and checksum. */
    public SealedBatch seal(Codec codec, BatchSeed seed, ProducerStamp stamp) {
        return seal(codec, compress(codec), seed, stamp);
    }

    /** @param packed the result of {@link #compress} for this codec, after the last append */
    public SealedBatch seal(Codec codec, byte @Nullable [] packed, BatchSeed seed, ProducerStamp stamp) {
        byte[] bytes = buffer;
        int length = position;
        Codec used = Codec.NONE;
        if (packed != null) {
            bytes = new byte[BatchHeader.LENGTH + packed.length];
            System.arraycopy(packed, 0, bytes, BatchHeader.LENGTH, packed.length);
            length = bytes.length;
            used = codec;
        }
        putHeader(ByteBuffer.wrap(bytes), used, length, stamp);
        int crc = seed.checksum(bytes, 0, length);
        ByteBuffer.wrap(bytes).putInt(BatchHeader.CRC, crc);
        return new SealedBatch(bytes, length);
    }

    private void putHeader(ByteBuffer header, Codec codec, int length, ProducerStamp stamp) {
        header.put(BatchHeader.MAGIC, BatchHeader.MAGIC_1);
        int transactional = stamp.transactionNumber() == 0 ? 0 : BatchHeader.TRANSACTIONAL_BIT;
        header.putShort(BatchHeader.ATTRIBUTES, (short) (codec.id() | transactional));
        header.putInt(BatchHeader.TOTAL_LENGTH, length);
        header.putInt(BatchHeader.RECORD_COUNT, count);
        header.putInt(BatchHeader.LAST_OFFSET_DELTA, count - 1);
        header.putLong(BatchHeader.BASE_CREATE_TIME, baseCreateTime);
        header.putLong(BatchHeader.MAX_CREATE_TIME, maxCreateTime);
        header.putLong(BatchHeader.PRODUCER_ID, stamp.producerId());
        header.putInt(BatchHeader.PRODUCER_EPOCH, stamp.producerEpoch());
        header.putLong(BatchHeader.BASE_SEQUENCE, stamp.baseSequence());
        header.putLong(BatchHeader.TRANSACTION_NUMBER, stamp.transactionNumber());
    }
}
