package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.producer.ProducerRow;
import io.thalweg.broker.producer.ProducerStore;
import io.thalweg.broker.record.LogId;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** Connects the producer table of one log to the store. */
public record StoredProducerRows(LogStore store, LogId log) implements ProducerStore.Reader {
    private static final byte[] ALL_KEYS = {};

    /** Adds a change of a log's producer table to a write. */
    public static void write(LogId log, ProducerRow row, LogChanges changes) {
        byte[] value = row.value();
        if (row.removesAll()) {
            changes.clearTable(log, row.table());
        } else if (value == null) {
            changes.remove(log, row.table(), row.key());
        } else {
            changes.put(log, row.table(), row.key(), value);
        }
    }

    @Override
    public byte @Nullable [] value(byte table, byte[] key) {
        return store.value(log, table, key);
    }

    @Override
    public void scan(byte table, byte[] firstKey, BiPredicate<byte[], byte[]> visitor) {
        store.scan(log, table, ALL_KEYS, firstKey, visitor::test);
    }
}
