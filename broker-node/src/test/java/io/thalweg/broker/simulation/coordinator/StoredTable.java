package io.thalweg.broker.simulation.coordinator;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.runtime.link.TableWriter;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The rows that a replica has on its disk, and the offset up to which they reflect the log. */
final class StoredTable implements TableReader, TableWriter {
    final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    long appliedOffset;

    @Override
    public byte @Nullable [] value(byte table, byte[] key) {
        return rows.get(key);
    }

    @Override
    public void scan(byte table, byte[] keyPrefix, LogStore.RowVisitor visitor) {
        rows.forEach(visitor::visit);
    }

    @Override
    public void put(byte table, byte[] key, byte[] value) {
        rows.put(key, value);
    }

    @Override
    public void remove(byte table, byte[] key) {
        rows.remove(key);
    }
}
