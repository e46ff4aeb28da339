package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The stored list of each table: a header and its extents, in parts. A list covers every live batch of its table. It
 * can also cover batches that have died or were copied, which costs space until it is verified, but never a record.
 *
 * <p>Part 0 has the table's last position (8), listed bytes, flags (1: had dead batches, 2: unverified), bytes of the
 * job that wrote the table, and the number of further parts. These parts list each extent's uid, first offset, number
 * of offsets, preceding log bytes and size.
 */
final class ExtentLists {
    private static final int KEY_BYTES = 1 + Long.BYTES + Integer.BYTES;
    private static final int HEADER_PART = 0;
    private static final int HAD_DEAD = 1;
    private static final int UNVERIFIED = 2;

    private final Database database;

    /**
     * The first row of a list, without which the list does not count.
     *
     * @param last position of the table, to notice that RocksDB has replaced it
     * @param listedBytes of the batches in the table that were live when it was first listed
     * @param hadDead whether the table had other batches at that time
     * @param unverified whether the collector has begun to point index rows into the table or away from it
     * @param sortedBytes of the job that wrote the table; 0 for a table of the journal
     */
    record Header(long last, long listedBytes, boolean hadDead, boolean unverified, long sortedBytes, int parts) {
        Header asUnverified() {
            return new Header(last, listedBytes, hadDead, true, sortedBytes, parts);
        }

        Header asVerified() {
            return new Header(last, listedBytes, hadDead, false, sortedBytes, 1);
        }
    }

    ExtentLists(Database database) {
        this.database = database;
    }

    /** Returns the first positions of the next tables that have any row. It reads one row for each. */
    List<Long> tables(long from, int limit) {
        List<Long> found = new ArrayList<>();
        byte[] end = StateRows.after(StateRows.extentsPrefix());
        for (int index = 0; index < limit && index == found.size(); index++) {
            long next = index == 0 ? from : found.get(index - 1) + 1;
            StateReader.scan(database, key(next, HEADER_PART), end, (key, value) -> {
                found.add(StateRows.row(key, KEY_BYTES).getLong(1));
                return false;
            });
        }
        return found;
    }

    @Nullable
    Header header(long table) {
        byte[] value = StateReader.value(database, key(table, HEADER_PART));
        if (value == null) {
            return null;
        }
        ByteBuffer row = ByteBuffer.wrap(value);
        long last = VarintRow.readFixed(row);
        long listedBytes = VarintRow.readUnsigned(row);
        long flags = VarintRow.readUnsigned(row);
        long sortedBytes = VarintRow.readUnsigned(row);
        int parts = (int) VarintRow.readUnsigned(row);
        return new Header(last, listedBytes, (flags & HAD_DEAD) != 0, (flags & UNVERIFIED) != 0, sortedBytes, parts);
    }

    List<Extent> extents(long table, Header header) {
        List<Extent> extents = new ArrayList<>();
        for (int part = 1; part <= header.parts(); part++) {
            byte[] value = StateReader.value(database, key(table, part));
            if (value == null) {
                throw new StorageFault("part " + part + " of the list of the table at " + table + " is missing");
            }
            ByteBuffer row = ByteBuffer.wrap(value);
            while (row.hasRemaining()) {
                LogId log = new LogId((int) VarintRow.readUnsigned(row));
                long first = VarintRow.readUnsigned(row);
                long end = first + VarintRow.readUnsigned(row);
                long before = VarintRow.readUnsigned(row);
                extents.add(new Extent(log, first, end, before, before + VarintRow.readUnsigned(row)));
            }
        }
        return extents;
    }

    static void putHeader(Rows rows, long table, Header header) {
        VarintRow row = new VarintRow();
        row.fixed(header.last());
        row.unsigned(header.listedBytes());
        row.unsigned((header.hadDead() ? HAD_DEAD : 0) | (header.unverified() ? UNVERIFIED : 0));
        row.unsigned(header.sortedBytes());
        row.unsigned(header.parts());
        rows.put(Family.STATE, key(table, HEADER_PART), row.toArray());
    }

    /** @param part counts from 1 */
    static void putPart(Rows rows, long table, int part, List<Extent> extents) {
        VarintRow row = new VarintRow();
        for (Extent extent : extents) {
            row.unsigned(Integer.toUnsignedLong(extent.log().partitionUid()));
            row.unsigned(extent.firstOffset());
            row.unsigned(extent.endOffset() - extent.firstOffset());
            row.unsigned(extent.bytesBefore());
            row.unsigned(extent.bytes());
        }
        rows.put(Family.STATE, key(table, part), row.toArray());
    }

    /** Returns the keys of all rows of a table, also of those that no header counts. */
    List<byte[]> keys(long table) {
        List<byte[]> keys = new ArrayList<>();
        StateReader.scan(database, key(table, HEADER_PART), key(table + 1, HEADER_PART), (key, value) -> keys.add(key));
        return keys;
    }

    /** Adds an extent to a list, or to the last one of the list if they are adjacent. */
    static void add(List<Extent> extents, Extent next) {
        int last = extents.size() - 1;
        if (last >= 0 && extents.get(last).touches(next)) {
            extents.set(last, extents.get(last).with(next));
        } else {
            extents.add(next);
        }
    }

    private static byte[] key(long table, int part) {
        return ByteBuffer.allocate(KEY_BYTES)
                .put(StateRows.extentsPrefix())
                .putLong(table)
                .putInt(part)
                .array();
    }
}
