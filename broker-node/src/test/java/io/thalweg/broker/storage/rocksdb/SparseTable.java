package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.SparseBatch;
import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import io.thalweg.broker.storage.table.BatchBlock;
import io.thalweg.broker.storage.table.BatchBlocks;
import io.thalweg.broker.storage.table.TableEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Writes tables of valid batches that take about 160 bytes of disk for each batch, whatever their length.
 *
 * <p>The blocks of a table are nested: the value of each batch's record is the block of the next batch, and the last
 * value is a hole in the file. All headers therefore lie together, and so do all trailers:
 *
 * <pre>
 * hole | header 0, header 1, header 2 | hole | trailer 2, trailer 1, trailer 0 | two small blocks | index
 * </pre>
 *
 * <p>RocksDB reads the first and the last position of each table that it ingests. These are the small blocks, which
 * belong to no log.
 */
final class SparseTable {
    private static final int PAGE_BYTES = 4 << 10;

    /** About what a batch and its block add to a value. */
    private static final int FRAMING_BYTES = 134;

    /** The entry offset, the entry count, the compression type and the checksum; see {@link TableEnd}. */
    private static final int TRAILER_BYTES = 13;

    private static final int SMALL_BLOCK_BYTES = (int) BatchBlock.bytes(1);

    private final int[] valueBytes;
    private final int holeSum;
    private final int spanBytes;
    private final int trailersPlace;

    /** Makes the batch in a slot of the table, around a value. */
    interface Batches {
        SparseBatch around(int slot, int valueBytes, int valueSum);
    }

    /** @param tableBytes is exceeded by a few percent, because the headers begin and the hole ends at a page */
    SparseTable(int tableBytes, int batches) {
        valueBytes = new int[batches];
        int holeBytes = Math.max(0, tableBytes / batches - (batches + 1) * FRAMING_BYTES / 2);
        while (nest(holeBytes) % PAGE_BYTES != 0) {
            holeBytes++;
        }
        spanBytes = nest(holeBytes);
        holeSum = sum(ByteBuffer.allocate(holeBytes));
        trailersPlace = (Math.max(spanBytes, batchBytes()) + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    }

    /** Sets the sizes of the values, and returns the distance from the first header to the first trailer. */
    private int nest(int holeBytes) {
        int bytes = holeBytes;
        for (int slot = valueBytes.length - 1; slot >= 0; slot--) {
            valueBytes[slot] = bytes;
            bytes = (int) BatchBlock.bytes(length(slot));
        }
        return bytes - valueBytes.length * TRAILER_BYTES;
    }

    int length(int slot) {
        return SparseBatch.length(valueBytes[slot]);
    }

    /** Returns the length of all batches of a table. */
    int batchBytes() {
        return Arrays.stream(valueBytes).map(SparseBatch::length).sum();
    }

    /** Returns how many positions a table takes. The batch in slot 0 has the second one. */
    int positions() {
        return valueBytes.length + 2;
    }

    void write(Path path, long firstPosition, Batches batches) throws IOException {
        int count = valueBytes.length;
        ByteBuffer headers = ByteBuffer.allocate(spanBytes - valueBytes[count - 1]);
        ByteBuffer trailers = ByteBuffer.allocate(count * TRAILER_BYTES + 2 * SMALL_BLOCK_BYTES);
        int[] places = new int[count];
        int place = headers.capacity();
        int innerSum = holeSum;
        for (int slot = count - 1; slot >= 0; slot--) {
            ByteBuffer header =
                    header(firstPosition + 1 + slot, slot, batches.around(slot, valueBytes[slot], innerSum));
            place -= header.limit();
            places[slot] = trailersPlace - spanBytes + place;
            headers.put(place, header, 0, header.limit());
            innerSum = putTrailer(trailers, SparseBatch.appendSum(sum(header), innerSum, valueBytes[slot]));
        }
        BatchBlocks blocks = new BatchBlocks(firstPosition);
        putSmallBlock(trailers, blocks);
        for (int slot = 0; slot < count; slot++) {
            blocks.add(places[slot], length(slot));
        }
        putSmallBlock(trailers, blocks);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            writeAt(file, places[0], headers);
            writeAt(file, trailersPlace, trailers.flip());
            TableEnd.append(file, blocks, trailersPlace + (long) trailers.limit());
        }
    }

    private ByteBuffer header(long position, int slot, SparseBatch batch) {
        ByteBuffer header = ByteBuffer.allocate(
                BatchBlock.valueAt(length(slot)) + batch.prefix().remaining());
        SparseBatch.putVarint(header.put((byte) 0).put((byte) (2 * Long.BYTES)), length(slot));
        return header.putLong(position).putLong(1L << 56).put(batch.prefix()).flip();
    }

    /** Returns the CRC-32C of the whole block. */
    private static int putTrailer(ByteBuffer trailers, int entrySum) {
        int begin = trailers.position();
        int summed = TRAILER_BYTES - Integer.BYTES;
        trailers.putLong(1L << 24).put((byte) 0);
        int blockSum = SparseBatch.appendSum(entrySum, sum(trailers.slice(begin, summed)), summed);
        trailers.putInt(Integer.reverseBytes(Integer.rotateRight(blockSum, 15) + 0xa282ead8));
        return SparseBatch.appendSum(entrySum, sum(trailers.slice(begin, TRAILER_BYTES)), TRAILER_BYTES);
    }

    private void putSmallBlock(ByteBuffer trailers, BatchBlocks blocks) {
        int place = trailersPlace + trailers.position();
        BatchBlock.put(trailers, blocks.next(), ByteBuffer.allocate(1), SummedEnd.NONE, new SumOfParts());
        blocks.add(place, 1);
    }

    private static int sum(ByteBuffer bytes) {
        CRC32C sum = new CRC32C();
        sum.update(bytes.duplicate());
        return (int) sum.getValue();
    }

    private static void writeAt(FileChannel file, long place, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes, place + bytes.position());
        }
    }
}
