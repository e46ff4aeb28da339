package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.RecordBuffers;
import io.thalweg.broker.record.KafkaConversion;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.MessageSets;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.record.TimestampType;
import thalweg.shaded.kafka.common.record.internal.ControlRecordType;
import thalweg.shaded.kafka.common.record.internal.DefaultRecordBatch;
import thalweg.shaded.kafka.common.record.internal.EndTransactionMarker;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;

/**
 * Collects what a Kafka client gets of one partition's stored batches. Kafka records are passed on untouched behind a
 * new header, others are converted, and control batches and inherited marks are left out. So are redelivered dead
 * letters, because a fetch names no group, and Kafka's consumer groups write no dead letters.
 */
final class KafkaBatches {

    /** No producer has this id, so the marker that moves a client on ends no transaction. */
    private static final long MARKER_PRODUCER_ID = Long.MAX_VALUE;

    private final RecordBuffers buffers = new RecordBuffers();
    private final RedeliveryFilter redeliveries;
    private final int maxBytes;
    private final boolean readsZstd;
    private final @Nullable OldFetch old;
    private long nextOffset;
    private long sentEnd;
    private int passedBatches;
    private int records;
    private int convertedRecords;
    private boolean full;

    /**
     * @param maxBytes exceeded only by the first batch
     * @param old makes the result a message set instead
     */
    KafkaBatches(String topic, long offset, int maxBytes, boolean readsZstd, @Nullable OldFetch old) {
        this.redeliveries = new RedeliveryFilter(topic, null);
        this.old = old;
        this.nextOffset = offset;
        this.sentEnd = offset;
        this.maxBytes = maxBytes;
        this.readsZstd = readsZstd;
    }

    /**
     * Takes what was read from {@link #nextOffset} on, as far as it fits.
     *
     * @throws MalformedBatchException if the very first record cannot be converted
     */
    void add(CommittedBatches read) {
        for (ByteBuffer buffer : read.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                add(batch);
                if (full) {
                    return;
                }
            }
        }
        nextOffset = Math.max(nextOffset, read.nextOffset());
    }

    private void add(RecordBatch batch) {
        if (batch.isControl() || batch.isInheritedMark() || batch.nextOffset() <= nextOffset) {
            return;
        }
        if (!isEmpty() && buffers.sizeInBytes() + batch.length() > maxBytes) {
            full = true;
        } else if (old == null && passesAsItIs(batch, nextOffset, readsZstd)) {
            ByteBuffer header = ByteBuffer.allocate(KafkaHeader.BYTES);
            KafkaHeader.write(batch, header);
            buffers.add(header.flip());
            buffers.add(batch.recordBytes());
            passedBatches++;
            records += batch.recordCount();
            nextOffset = batch.nextOffset();
            sentEnd = nextOffset;
        } else {
            convert(batch);
        }
    }

    /** A sparse batch may have no record from the offset on, and some clients then ask for the same for ever. */
    static boolean passesAsItIs(RecordBatch batch, long offset, boolean readsZstd) {
        return batch.hasKafkaRecords()
                && (readsZstd || batch.codecId() != Codec.ZSTD.id())
                && !(batch.isSparse() && batch.baseOffset() < offset);
    }

    private void convert(RecordBatch batch) {
        try {
            int room = maxBytes - buffers.sizeInBytes();
            KafkaConversion converted = old == null
                    ? KafkaConversion.of(batch, nextOffset, room, redeliveries::omits)
                    : MessageSets.of(batch, old.format(), nextOffset, room, redeliveries::omits);
            if (old != null && !isEmpty() && converted.batches().remaining() > room) {
                full = true;
                return;
            }
            buffers.add(converted.batches());
            records += converted.records();
            convertedRecords += converted.records();
            nextOffset = converted.nextOffset();
            if (converted.records() > 0) {
                sentEnd = nextOffset;
            }
            full = nextOffset < batch.nextOffset();
        } catch (MalformedBatchException e) {
            if (isEmpty()) {
                throw e;
            }
            full = true;
        }
    }

    /** Moves the client over offsets that have no record, by a batch without any, as Kafka leaves after compaction. */
    void skipTo(long offset) {
        ByteBuffer header = ByteBuffer.allocate(KafkaHeader.BYTES);
        long last = offset - 1;
        DefaultRecordBatch.writeEmptyHeader(
                header,
                (byte) 2,
                -1,
                (short) -1,
                -1,
                last,
                last,
                KafkaIds.UNKNOWN,
                TimestampType.CREATE_TIME,
                -1,
                false,
                false);
        buffers.add(header.flip());
        nextOffset = offset;
        sentEnd = offset;
    }

    /**
     * As {@link #skipTo}, for a client that knows control batches. KafkaJS moves past a marker but not past an empty
     * batch, so it would fetch the offsets of an aborted transaction forever.
     */
    void skipByMarkerTo(long offset) {
        var marker = new EndTransactionMarker(ControlRecordType.COMMIT, 0);
        buffers.add(MemoryRecords.withEndTransactionMarker(
                        offset - 1, 0, KafkaIds.UNKNOWN, MARKER_PRODUCER_ID, (short) 0, marker)
                .buffer());
        nextOffset = offset;
        sentEnd = offset;
    }

    /** The offset that the client fetches next. It does not know of control batches after the last batch sent. */
    long sentEnd() {
        return sentEnd;
    }

    boolean isEmpty() {
        return buffers.sizeInBytes() == 0;
    }

    /** Whether batches like these could be sent from their files. */
    boolean suitSendfile() {
        return convertedRecords == 0
                && buffers.sizeInBytes() >= (long) KafkaFileBatches.MIN_BATCH_BYTES * passedBatches;
    }

    long nextOffset() {
        return nextOffset;
    }

    int records() {
        return records;
    }

    int convertedRecords() {
        return convertedRecords;
    }

    RecordBuffers buffers() {
        return buffers;
    }
}
