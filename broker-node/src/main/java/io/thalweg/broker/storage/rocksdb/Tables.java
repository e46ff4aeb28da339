package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.TableKey;
import io.thalweg.broker.record.LogId;
import java.util.Arrays;
import java.util.Optional;

/** Reads of the derived tables. */
final class Tables {
    private Tables() {}

    static Optional<byte[]> value(Database database, LogId log, byte table, byte[] key) {
        return Optional.ofNullable(StateReader.value(database, StateRows.tableKey(log, table, key)));
    }

    static void scan(Database database, LogId log, TableKey prefix, byte[] firstKey, LogStore.RowVisitor visitor) {
        int skip = StateRows.tablePrefixBytes();
        StateReader.scan(
                database,
                StateRows.tableKey(log, prefix.table(), firstKey),
                StateRows.after(StateRows.tableKey(log, prefix.table(), prefix.key())),
                (key, value) -> visitor.visit(Arrays.copyOfRange(key, skip, key.length), value));
    }
}
