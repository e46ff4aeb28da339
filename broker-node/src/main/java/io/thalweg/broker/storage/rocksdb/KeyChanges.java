package io.thalweg.broker.storage.rocksdb;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/** The changes of a {@link RocksKeyStore} that become one table. Thread-safe, with a lock for each generation. */
final class KeyChanges {
    /** An estimate for a generation's objects and state. */
    private static final int BYTES_PER_GENERATION = 256;

    private final Map<Long, OfGeneration> generations = new ConcurrentHashMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean claimed = new AtomicBoolean();

    private static final class OfGeneration {
        private final SortedRuns rows = new SortedRuns();
        private volatile byte[] state;

        OfGeneration(byte[] state) {
            this.state = state;
        }

        /** Returns the memory that was added. */
        synchronized long add(byte[] newState, long[] newRows) {
            long before = rows.bytes();
            rows.add(newRows);
            state = newState;
            return rows.bytes() - before;
        }

        synchronized long find(long hash, long fromOffset, boolean descending) {
            return rows.find(hash, fromOffset, descending);
        }
    }

    void add(long generation, byte[] state, long[] rows) {
        OfGeneration changes = generations.computeIfAbsent(generation, _ -> {
            bytes.addAndGet(BYTES_PER_GENERATION);
            return new OfGeneration(state);
        });
        bytes.addAndGet(changes.add(state, rows));
    }

    long find(long generation, long hash, long fromOffset, boolean descending) {
        OfGeneration changes = generations.get(generation);
        return changes == null ? -1 : changes.find(hash, fromOffset, descending);
    }

    NavigableMap<Long, byte[]> states() {
        NavigableMap<Long, byte[]> states = new TreeMap<>();
        generations.forEach((generation, changes) -> states.put(generation, changes.state));
        return states;
    }

    /** As {@link SortedRuns#sorted}. Call it only after the last change: it takes no lock, so lookups continue. */
    long[] sortedRows(long generation) {
        OfGeneration changes = generations.get(generation);
        return changes == null ? new long[0] : changes.rows.sorted();
    }

    long bytes() {
        return bytes.get();
    }

    /** Returns true for the first caller only. */
    boolean claim() {
        return !claimed.getAndSet(true);
    }
}
