package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;

/**
 * Makes of stored batches what every native client reads. Kafka records become uncompressed protobuf pieces, one for
 * each run of offsets, since only a batch's header can tell such a client an offset. Nothing that it makes begins below
 * the wanted offset. Use once; not thread-safe.
 */
public final class NativeConversion {
    /** A piece holds about that much at most, unless it has one record only. */
    static final int PIECE_BYTES = 512 << 10;

    /**
     * Of the first batch that much is converted even if less is wanted, since the next read unpacks it from its start
     * again. A piece that is larger still is compressed as its original was, or it might fit no message.
     */
    static final int LARGE_BYTES = 4 << 20;

    /** A field of a wire type that does not exist. */
    static final byte UNREADABLE = 0x0f;

    private final BatchSeed seed;
    private final int maxBytes;
    private final SectionWriter writer;
    private long nextOffset;
    private int roomBytes;
    private int convertedRecords;
    private boolean full;

    // Of the open piece, which begins at the next offset:
    private int start;
    private int count;
    private long maxTimeMillis;

    /**
     * @param maxBytes bound on the result, but for the first batch
     * @param storedBytes how much is going to be added
     */
    public NativeConversion(BatchSeed seed, long fromOffset, int maxBytes, int storedBytes) {
        this.seed = seed;
        this.maxBytes = maxBytes;
        this.nextOffset = fromOffset;
        this.writer = new SectionWriter(storedBytes + storedBytes / 16);
    }

    /** Adds the next stored batch, or as much of it as fits; false if nothing more does. */
    public boolean add(RecordBatch stored) {
        if (full || stored.nextOffset() <= nextOffset) {
            return !full;
        }
        roomBytes = writer.size() == 0 ? Math.max(maxBytes, LARGE_BYTES) : maxBytes;
        if (stored.hasKafkaRecords()) {
            nextOffset = Math.max(nextOffset, stored.baseOffset());
            if (stored.isControl()) {
                gapToEndOf(stored);
            } else {
                convert(stored);
            }
        } else {
            keep(stored);
        }
        return !full;
    }

    /** All batches, in new memory. */
    public ByteBuffer batches() {
        return writer.from(0);
    }

    /** Where to read on. */
    public long nextOffset() {
        return nextOffset;
    }

    /** How many records had to be encoded anew. */
    public int convertedRecords() {
        return convertedRecords;
    }

    private void keep(RecordBatch batch) {
        full = writer.size() > 0 && writer.size() + batch.length() > roomBytes;
        if (!full) {
            writer.put(batch.bytes());
            nextOffset = batch.nextOffset();
        }
    }

    /** Takes the reader past offsets without a record at the end of a batch, or it would ask for them for ever. */
    private void gapToEndOf(RecordBatch stored) {
        while (!full && nextOffset < stored.nextOffset()) {
            RecordBatch gap = CopiedBatches.gap(nextOffset, stored.nextOffset(), seed);
            gap.stamp(nextOffset, stored.leaderEpoch(), 0);
            keep(gap);
        }
    }

    private void convert(RecordBatch stored) {
        try (RecordWalk walk = RecordWalk.of(stored)) {
            // Counted from the batch's start, so that pieces end at the same offsets wherever a reader begins.
            int pieceBytes = 0;
            while (!full && walk.next()) {
                boolean cut = pieceBytes + walk.recordBytes() > PIECE_BYTES;
                pieceBytes = (cut ? 0 : pieceBytes) + walk.recordBytes();
                if (cut || walk.offset() > nextOffset + count) {
                    closePiece(stored);
                }
                if (!full && walk.offset() >= nextOffset) {
                    addRecord(stored, walk);
                }
            }
            closePiece(stored);
            gapToEndOf(stored);
        } catch (MalformedBatchException e) {
            closePiece(stored);
            unreadableRest(stored);
        }
    }

    /** The reader meets the damage at its offset and can seek past it, as with a damaged batch of its own kind. */
    private void unreadableRest(RecordBatch stored) {
        while (!full && nextOffset < stored.nextOffset()) {
            openPiece();
            writer.put(ByteBuffer.wrap(new byte[] {UNREADABLE}));
            count = (int) Math.min(stored.nextOffset() - nextOffset, BatchValidator.MAX_RECORDS);
            maxTimeMillis = stored.maxCreateTimeMillis();
            closePiece(stored);
        }
    }

    private void addRecord(RecordBatch stored, RecordWalk walk) {
        if (count == 0) {
            nextOffset = walk.offset();
            openPiece();
        }
        writer.protobufRecord(walk, walk.createTimeMillis() - stored.baseCreateTimeMillis());
        maxTimeMillis = Math.max(maxTimeMillis, walk.createTimeMillis());
        count++;
    }

    private void openPiece() {
        start = writer.size();
        writer.zeros(BatchHeader.BYTES);
        maxTimeMillis = Long.MIN_VALUE;
    }

    private void closePiece(RecordBatch stored) {
        if (count == 0) {
            return;
        }
        Codec codec = compressIfLarge(stored);
        full = start > 0 && writer.size() > roomBytes;
        if (full) {
            writer.cutTo(start);
        } else {
            writeHeader(stored, codec, writer.from(start));
            nextOffset += count;
            convertedRecords += count;
        }
        count = 0;
    }

    private Codec compressIfLarge(RecordBatch stored) {
        Codec codec = Codec.ofId(stored.codecId());
        if (codec == null || codec == Codec.NONE || writer.size() - start <= LARGE_BYTES) {
            return Codec.NONE;
        }
        byte[] compressed = codec.compress(writer.copyFrom(start + BatchHeader.BYTES));
        writer.cutTo(start + BatchHeader.BYTES);
        writer.put(ByteBuffer.wrap(compressed));
        return codec;
    }

    private void writeHeader(RecordBatch stored, Codec codec, ByteBuffer piece) {
        piece.put(BatchHeader.MAGIC_OFFSET, BatchHeader.MAGIC);
        piece.putShort(BatchHeader.ATTRIBUTES_OFFSET, (short) codec.id());
        piece.putInt(BatchHeader.LENGTH_OFFSET, piece.limit());
        piece.putInt(BatchHeader.RECORD_COUNT_OFFSET, count);
        piece.putInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET, count - 1);
        piece.putLong(BatchHeader.BASE_CREATE_TIME_OFFSET, stored.baseCreateTimeMillis());
        piece.putLong(BatchHeader.MAX_CREATE_TIME_OFFSET, maxTimeMillis);
        piece.putLong(BatchHeader.PRODUCER_ID_OFFSET, stored.producerId());
        piece.putInt(BatchHeader.PRODUCER_EPOCH_OFFSET, stored.producerEpoch());
        piece.putLong(BatchHeader.BASE_SEQUENCE_OFFSET, stored.sequenceAt(nextOffset));
        RecordBatch batch = RecordBatch.wrap(piece);
        batch.stamp(nextOffset, stored.leaderEpoch(), stored.appendTimeMillis());
        piece.putInt(BatchHeader.CRC_OFFSET, batch.computeCrc(seed));
    }
}
