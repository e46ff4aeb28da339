package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Walks whole batches that lie one after the other in a buffer. The buffer is not copied and its position not moved.
 * The iterator throws {@link MalformedBatchException} where no whole batch begins; what came before is good.
 */
public final class RecordBatches implements Iterable<RecordBatch> {
    private final ByteBuffer bytes;

    private RecordBatches(ByteBuffer bytes) {
        this.bytes = bytes;
    }

    /** The batches from the buffer's position to its limit. */
    public static RecordBatches of(ByteBuffer bytes) {
        return new RecordBatches(bytes.duplicate());
    }

    /** Counts the records from position to limit, without control records. Reads only headers; allocates nothing. */
    public static int countRecords(ByteBuffer batches) {
        ByteBuffer view = batches.order().equals(ByteOrder.BIG_ENDIAN) ? batches : batches.duplicate();
        int records = 0;
        int start = view.position();
        while (view.limit() - start >= BatchHeader.BYTES) {
            int length = view.getInt(start + BatchHeader.LENGTH_OFFSET);
            if (length < BatchHeader.BYTES || length > view.limit() - start) {
                break;
            }
            if ((view.getShort(start + BatchHeader.ATTRIBUTES_OFFSET) & BatchHeader.CONTROL_BIT) == 0) {
                records += view.getInt(start + BatchHeader.RECORD_COUNT_OFFSET);
            }
            start += length;
        }
        return records;
    }

    /** Whether a batch from position to limit has Kafka records. Reads only headers; allocates nothing. */
    public static boolean anyWithKafkaRecords(ByteBuffer batches) {
        return anyWithBit(batches, BatchHeader.ATTRIBUTES_OFFSET, BatchHeader.KAFKA_RECORDS_BIT);
    }

    /** The same for {@link RecordBatch#isInheritedMark}. */
    public static boolean anyInheritedMark(ByteBuffer batches) {
        return anyWithBit(batches, BatchHeader.FLAGS_OFFSET - 1, BatchHeader.INHERITED_FLAG);
    }

    /** @param at the position of two bytes in the header */
    private static boolean anyWithBit(ByteBuffer batches, int at, int bit) {
        ByteBuffer view = batches.order().equals(ByteOrder.BIG_ENDIAN) ? batches : batches.duplicate();
        int start = view.position();
        while (view.limit() - start >= BatchHeader.BYTES) {
            if ((view.getShort(start + at) & bit) != 0) {
                return true;
            }
            int length = view.getInt(start + BatchHeader.LENGTH_OFFSET);
            if (length < BatchHeader.BYTES || length > view.limit() - start) {
                break;
            }
            start += length;
        }
        return false;
    }

    /** Counts the marks of erasures from position to limit, up to the first malformed batch. Reads only headers. */
    public static int countErasures(ByteBuffer batches) {
        int marks = 0;
        try {
            for (RecordBatch batch : of(batches)) {
                marks += batch.isErasure() ? 1 : 0;
            }
        } catch (MalformedBatchException e) {
            // Nothing is stored from here on.
        }
        return marks;
    }

    @Override
    public Iterator<RecordBatch> iterator() {
        return new Walk(bytes);
    }

    private static final class Walk implements Iterator<RecordBatch> {
        private final ByteBuffer bytes;
        private int position;

        Walk(ByteBuffer bytes) {
            this.bytes = bytes;
            this.position = bytes.position();
        }

        @Override
        public boolean hasNext() {
            return position < bytes.limit();
        }

        @Override
        public RecordBatch next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no further batch");
            }
            try {
                RecordBatch batch = RecordBatch.wrap(bytes, position);
                position += batch.length();
                return batch;
            } catch (IllegalArgumentException e) {
                throw new MalformedBatchException("no whole batch at byte " + position, e);
            }
        }
    }
}
