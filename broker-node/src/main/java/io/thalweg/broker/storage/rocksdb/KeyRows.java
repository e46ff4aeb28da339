package io.thalweg.broker.storage.rocksdb;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * The format of a {@link RocksKeyStore}.
 *
 * <p>The key of a row is the generation, the hash and the inverted offset, so the latest record comes first. Its value
 * is empty. The states are the rows of generation 0, with the generation's id as the offset. An empty state marks a
 * dropped generation until its rows are gone.
 */
final class KeyRows {
    static final int PREFIX_BYTES = 2 * Long.BYTES;
    private static final int KEY_BYTES = PREFIX_BYTES + Long.BYTES;
    private static final long STATES = 0;

    private KeyRows() {}

    static byte[] start(long generation) {
        return ByteBuffer.allocate(PREFIX_BYTES).putLong(generation).array();
    }

    static byte[] stateKey(long generation) {
        return key(STATES, 0, generation);
    }

    static byte[] key(long generation, long hash, long offset) {
        return putKey(ByteBuffer.allocate(KEY_BYTES), generation, hash, offset).array();
    }

    static long offsetOf(byte[] key) {
        return ~ByteBuffer.wrap(key).getLong(PREFIX_BYTES);
    }

    private static ByteBuffer putKey(ByteBuffer target, long generation, long hash, long offset) {
        return target.putLong(generation).putLong(hash).putLong(~offset);
    }

    /** Writes and syncs a table with the states and the rows, except the rows of dropped generations. */
    static void writeTable(KeyChanges changes, Options options, Path file) throws RocksDBException, IOException {
        NavigableMap<Long, byte[]> states = changes.states();
        try (var environment = new EnvOptions();
                var table = new SstFileWriter(environment, options)) {
            table.open(file.toString());
            for (Map.Entry<Long, byte[]> state : states.descendingMap().entrySet()) {
                table.put(stateKey(state.getKey()), state.getValue());
            }
            ByteBuffer key = ByteBuffer.allocateDirect(KEY_BYTES);
            for (Map.Entry<Long, byte[]> state : states.entrySet()) {
                if (state.getValue().length > 0) {
                    putRows(table, key, state.getKey(), changes.sortedRows(state.getKey()));
                }
            }
            table.finish();
        }
        // The writer evicts its file from the page cache, but lookups are most likely to need the newest rows.
        Files.copy(file, OutputStream.nullOutputStream());
    }

    private static void putRows(SstFileWriter table, ByteBuffer key, long generation, long[] rows)
            throws RocksDBException {
        ByteBuffer noValue = key.slice(0, 0);
        for (int at = 0; at < rows.length; at += 2) {
            if (at == 0 || rows[at] != rows[at - 2] || rows[at + 1] != rows[at - 1]) {
                table.put(
                        putKey(key.clear(), generation, rows[at], rows[at + 1]).flip(), noValue);
            }
        }
    }
}
