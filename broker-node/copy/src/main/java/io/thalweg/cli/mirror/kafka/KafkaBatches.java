package io.thalweg.cli.mirror.kafka;

import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Packs records from Kafka into batches for {@code CopyBatches}. Kafka's library encodes the record section, which
 * therefore keeps null header values; the header is that of docs/design/protocols.md#batch-format. Pure.
 */
final class KafkaBatches {
    private static final int HEADER_BYTES = 92;
    private static final int ATTRIBUTES_OFFSET = 1;
    private static final int STAMP_OFFSET = 8;
    private static final int CRC_OFFSET = 32;
    private static final int BASE_CREATE_TIME_OFFSET = 44;
    private static final byte MAGIC = 1;
    private static final byte LOG_APPEND_TIME_FLAG = 1;
    private static final int KAFKA_RECORDS_BIT = 1 << 8;
    private static final int CODEC_MASK = 7;
    private static final int NO_PRODUCER = -1;

    private static final int DEFAULT_BATCH_BYTES = 256 << 10;
    private static final int MAX_BATCH_OFFSETS = 1 << 20;

    /** A larger batch is compressed again, as far as gzip can. */
    private static final int PREFERRED_MAX_BYTES = 15 << 20;

    /** The largest batch of a Kafka producer, with our header in place of Kafka's. */
    private static final int MAX_BYTES = 16_000_000 + HEADER_BYTES - DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /** Approximate size of a record's lengths and deltas. */
    private static final int RECORD_OVERHEAD_BYTES = 10;

    private final LogName source;
    private final Compression compression;
    private final boolean sparse;

    /**
     * @param codec the name of a codec, as in a producer's {@code compression.type}
     * @param sparse whether a batch may span offsets without a record. Brokers expect that only in compacted topics
     */
    KafkaBatches(LogName source, String codec, boolean sparse) {
        this.source = source;
        // The mirror compresses the traffic of all producers, so it uses gzip's fastest level.
        this.compression = codec.equals("gzip")
                ? Compression.gzip().level(1).build()
                : Compression.of(codec).build();
        this.sparse = sparse;
    }

    static long contentBytes(ConsumerRecord<byte[], byte[]> record) {
        long bytes = (long) length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += 2L + header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /**
     * @param nowMillis the append time. With a record's timestamp, retention could delete it while Kafka, which
     *     deletes whole segments, still has it
     * @param tooLarge is told the offset of each record that fits no batch and is left out
     */
    List<StoredBatch> pack(List<ConsumerRecord<byte[], byte[]>> records, long nowMillis, LongConsumer tooLarge) {
        List<StoredBatch> batches = new ArrayList<>();
        int from = 0;
        while (from < records.size()) {
            List<ConsumerRecord<byte[], byte[]>> run = records.subList(from, endOfBatch(records, from));
            StoredBatch batch = build(run, compression, nowMillis);
            if (batch.length() > PREFERRED_MAX_BYTES) {
                batch = build(run, Compression.gzip().build(), nowMillis);
            }
            if (batch.length() > MAX_BYTES) {
                // Every codec enlarges data that is already compressed.
                batch = build(run, Compression.NONE, nowMillis);
            }
            if (batch.length() <= MAX_BYTES) {
                batches.add(batch);
            } else {
                tooLarge.accept(batch.offset());
            }
            from += run.size();
        }
        return batches;
    }

    /** A record that exceeds the batch size gets a batch of its own. */
    private int endOfBatch(List<ConsumerRecord<byte[], byte[]>> records, int from) {
        ConsumerRecord<byte[], byte[]> first = records.get(from);
        long bytes = contentBytes(first);
        int end = from + 1;
        while (end < records.size()) {
            ConsumerRecord<byte[], byte[]> record = records.get(end);
            long delta = record.offset() - first.offset();
            bytes += RECORD_OVERHEAD_BYTES + contentBytes(record);
            boolean adjoins = sparse ? delta < MAX_BATCH_OFFSETS : delta == end - from;
            if (!adjoins || bytes > DEFAULT_BATCH_BYTES || !fitsTimestamp(record, first)) {
                break;
            }
            end++;
        }
        return end;
    }

    /** A batch has one timestamp type, and with the log append time also one timestamp. */
    private static boolean fitsTimestamp(ConsumerRecord<?, ?> record, ConsumerRecord<?, ?> first) {
        return hasLogAppendTime(first)
                ? hasLogAppendTime(record) && record.timestamp() == first.timestamp()
                : !hasLogAppendTime(record);
    }

    private static boolean hasLogAppendTime(ConsumerRecord<?, ?> record) {
        return record.timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    private StoredBatch build(List<ConsumerRecord<byte[], byte[]>> records, Compression codec, long nowMillis) {
        ConsumerRecord<byte[], byte[]> first = records.get(0);
        DefaultRecordBatch encoded;
        ByteBuffer section;
        try (MemoryRecordsBuilder builder =
                MemoryRecords.builder(ByteBuffer.allocate(1024), codec, TimestampType.CREATE_TIME, first.offset())) {
            for (ConsumerRecord<byte[], byte[]> record : records) {
                builder.appendWithOffset(
                        record.offset(),
                        timestamp(record),
                        record.key(),
                        record.value(),
                        record.headers().toArray());
            }
            MemoryRecords built = builder.build();
            encoded = (DefaultRecordBatch) built.batches().iterator().next();
            section = built.buffer().position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        }
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + section.remaining());
        bytes.put(MAGIC)
                .putShort((short) (KAFKA_RECORDS_BIT | codec.type().id))
                .put(hasLogAppendTime(first) ? LOG_APPEND_TIME_FLAG : 0)
                .putInt(bytes.capacity())
                .putLong(first.offset())
                .putLong(0) // leader epoch
                .putLong(nowMillis)
                .putInt(0) // checksum
                .putInt(records.size())
                .putInt((int) (encoded.lastOffset() - first.offset()))
                .putLong(encoded.baseTimestamp())
                .putLong(encoded.maxTimestamp())
                .putLong(NO_PRODUCER)
                .putInt(NO_PRODUCER)
                .putLong(NO_PRODUCER)
                .putLong(0) // transaction number
                .putInt((int) encoded.checksum())
                .put(section)
                .flip();
        bytes.putInt(CRC_OFFSET, checksum(bytes));
        return new StoredBatch(first.offset(), encoded.nextOffset(), records.size(), 0, nowMillis, false, -1, bytes);
    }

    /** Kafka's encoder accepts only one negative timestamp, which means "none". */
    private static long timestamp(ConsumerRecord<?, ?> record) {
        return Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp());
    }

    private int checksum(ByteBuffer batch) {
        var crc = new CRC32C();
        crc.update(ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                .putLong(source.topicId().getMostSignificantBits())
                .putLong(source.topicId().getLeastSignificantBits())
                .putInt(source.partition().partition())
                .flip());
        crc.update(batch.duplicate().limit(STAMP_OFFSET));
        crc.update(batch.duplicate().position(CRC_OFFSET + Integer.BYTES));
        return (int) crc.getValue();
    }

    /** Returns whether a batch of the target ends with this record. */
    static boolean endsWith(StoredBatch batch, ConsumerRecord<byte[], byte[]> record) {
        ByteBuffer bytes = batch.bytes().slice();
        int attributes = bytes.getShort(ATTRIBUTES_OFFSET);
        if (batch.control() || (attributes & KAFKA_RECORDS_BIT) == 0) {
            return false;
        }
        long baseTime = bytes.getLong(BASE_CREATE_TIME_OFFSET);
        byte[] section = new byte[bytes.limit() - HEADER_BYTES];
        bytes.get(HEADER_BYTES, section);
        Compression codec =
                Compression.of(CompressionType.forId(attributes & CODEC_MASK)).build();
        try (InputStream in =
                codec.wrapForInput(ByteBuffer.wrap(section), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING)) {
            DefaultRecord last;
            long unread = batch.records();
            do {
                last = DefaultRecord.readFrom(
                        in, batch.offset(), baseTime, RecordBatch.NO_SEQUENCE, null, Integer.MAX_VALUE);
            } while (--unread > 0);
            return last.offset() == record.offset()
                    && last.timestamp() == timestamp(record)
                    && Objects.equals(last.key(), wrap(record.key()))
                    && Objects.equals(last.value(), wrap(record.value()))
                    && Arrays.equals(last.headers(), record.headers().toArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static @Nullable ByteBuffer wrap(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }
}
