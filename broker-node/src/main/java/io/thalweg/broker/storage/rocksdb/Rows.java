package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.journal.Frame;
import java.util.ArrayList;
import java.util.List;

/**
 * The rows of one write, as a frame of the journal and, except for batches, as changes for RocksDB. Arrays are kept
 * beyond the write, and must not be changed. Reused for every write; for one thread.
 */
final class Rows implements AutoCloseable {
    private static final byte[] NO_VALUE = {};

    private final Database database;
    private final Frame frame;
    private final List<RowChange> changes = new ArrayList<>();

    /** @param reservedBytes memory at first; it grows with the largest write */
    Rows(Database database, int reservedBytes) {
        this.database = database;
        frame = new Frame(reservedBytes);
    }

    /** Forgets the write before. */
    void clear() {
        frame.clear(database.nextFramePlace());
        changes.clear();
    }

    void put(Family family, byte[] key, byte[] value) {
        frame.putPacked(family.code(), key, value);
        changes.add(new RowChange(RowChange.Kind.PUT, family, key, value));
    }

    /** Sets a row in the journal encoding of data directory format 4. */
    void putUnpacked(Family family, byte[] key, byte[] value) {
        frame.put(family.code(), key, value);
        changes.add(new RowChange(RowChange.Kind.PUT, family, key, value));
    }

    /** Sets the batch at a position. It goes into the journal alone, which becomes a table of RocksDB's. */
    void putBatch(long position, RecordBatch stored, boolean cached) {
        frame.putBatch(Family.DATA.code(), position, stored.bytes(), stored.summedEnd());
        if (!cached) {
            frame.markUncached();
        }
    }

    void delete(Family family, byte[] key) {
        frame.delete(family.code(), key);
        changes.add(new RowChange(RowChange.Kind.DELETE, family, key, NO_VALUE));
    }

    void deleteRange(Family family, byte[] from, byte[] toExclusive) {
        frame.deleteRange(family.code(), from, toExclusive);
        changes.add(new RowChange(RowChange.Kind.DELETE_RANGE, family, from, toExclusive));
    }

    /** The rows for the journal. */
    Frame frame() {
        return frame;
    }

    /** The rows for RocksDB, in order. */
    List<RowChange> changes() {
        return changes;
    }

    @Override
    public void close() {
        changes.clear();
    }
}
