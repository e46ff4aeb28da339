package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogStore;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads rows of the state family. */
final class StateReader {
    private StateReader() {}

    static byte @Nullable [] value(Database database, byte[] key) {
        try {
            return database.rocks().get(database.state(), key);
        } catch (RocksDBException e) {
            throw database.fail("reading a row", e);
        }
    }

    static long number(Database database, byte[] key, long ifAbsent) {
        byte[] row = value(database, key);
        return row == null ? ifAbsent : StateRows.row(row, Long.BYTES).getLong();
    }

    /** Visits the rows whose keys begin with a prefix. */
    static void scan(Database database, byte[] prefix, LogStore.RowVisitor visitor) {
        scan(database, prefix, StateRows.after(prefix), visitor);
    }

    static void scan(Database database, byte[] from, byte[] toExclusive, LogStore.RowVisitor visitor) {
        try (Slice end = new Slice(toExclusive);
                ReadOptions options = new ReadOptions().setIterateUpperBound(end);
                RocksIterator rows = database.rocks().newIterator(database.state(), options)) {
            for (rows.seek(from); rows.isValid(); rows.next()) {
                if (!visitor.visit(rows.key(), rows.value())) {
                    return;
                }
            }
            rows.status();
        } catch (RocksDBException e) {
            throw database.fail("scanning rows", e);
        }
    }
}
