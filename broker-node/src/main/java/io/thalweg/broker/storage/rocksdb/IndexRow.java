package io.thalweg.broker.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The value of an index row. A row describes one batch of the journal, or all batches of a run, which have consecutive
 * offsets and lie back to back. Both kinds begin with a position, which tells them apart.
 */
final class IndexRow {
    private IndexRow() {}

    /** Encodes consecutive batches of one run; at least one. */
    static byte[] ofRun(List<IndexEntry> batches) {
        VarintRow row = new VarintRow();
        row.fixed(batches.get(0).position());
        row.unsigned(batches.get(0).bytesBefore());
        long appendTime = 0;
        for (IndexEntry batch : batches) {
            row.unsigned((long) batch.length() << 1 | (batch.withheld() ? 1 : 0));
            row.unsigned(batch.nextOffset() - batch.baseOffset());
            row.signed(batch.appendTimeMillis() - appendTime);
            appendTime = batch.appendTimeMillis();
            row.signed(batch.maxCreateTimeMillis() - appendTime);
            row.fixed(batch.sums().chainAfter());
        }
        return row.toArray();
    }

    /** Returns the batches of a row of either kind; at least one. */
    static List<IndexEntry> decode(byte[] key, byte[] value) {
        ByteBuffer row = ByteBuffer.wrap(value);
        long position = VarintRow.readFixed(row);
        if (!DataTable.isInRun(position)) {
            return List.of(IndexEntry.decode(key, value));
        }
        long offset = StateRows.row(key, IndexEntry.KEY_BYTES).getLong(Integer.BYTES);
        long bytes = VarintRow.readUnsigned(row);
        long appendTime = 0;
        List<IndexEntry> batches = new ArrayList<>();
        do {
            long lengthAndFlag = VarintRow.readUnsigned(row);
            int length = (int) (lengthAndFlag >>> 1);
            long next = offset + VarintRow.readUnsigned(row);
            appendTime += VarintRow.readSigned(row);
            long createTime = appendTime + VarintRow.readSigned(row);
            bytes += length;
            IndexEntry.Sums sums = new IndexEntry.Sums(VarintRow.readFixed(row), bytes);
            boolean withheld = (lengthAndFlag & 1) != 0;
            batches.add(new IndexEntry(offset, next, position, length, appendTime, createTime, withheld, sums));
            offset = next;
            position += length;
        } while (row.hasRemaining());
        return batches;
    }
}
