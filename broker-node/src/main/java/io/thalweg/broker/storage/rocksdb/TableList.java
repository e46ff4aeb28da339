package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The tables that RocksDB has. They are listed once, when the database opens; after that, {@link TableFamily} records
 * each ingestion and deletion before the call returns. A table is therefore here before the journal stops serving its
 * batches. Thread-safe, and lookups take no lock.
 */
final class TableList {
    private final NavigableMap<Long, DataTable> tables = new ConcurrentSkipListMap<>();
    private final NavigableMap<Long, DataTable> view = Collections.unmodifiableNavigableMap(tables);
    private volatile Totals totals = new Totals(0, 0);

    /** Null until the first {@link #takeChanged}, so that a start does not record every table. */
    @GuardedBy("this")
    private @Nullable NavigableSet<Long> changed;

    private record Totals(int count, long bytes) {}

    /** Returns the table that owns a position. */
    @Nullable
    DataTable find(long position) {
        Map.Entry<Long, DataTable> floor = tables.floorEntry(position);
        return floor == null || !floor.getValue().contains(position) ? null : floor.getValue();
    }

    /** Returns a live, read-only view of the tables by their first positions. Its iterators tolerate changes. */
    NavigableMap<Long, DataTable> byFirst() {
        return view;
    }

    boolean isDeleted(DataTable table) {
        return !table.equals(tables.get(table.first()));
    }

    int count() {
        return totals.count();
    }

    /** Returns the size of all files. */
    long bytes() {
        return totals.bytes();
    }

    /**
     * Returns the first positions of the tables that were added, replaced or removed since the previous call. The first
     * call returns none, so its caller reads {@link #byFirst} afterwards. Only the collector calls this.
     */
    synchronized NavigableSet<Long> takeChanged() {
        NavigableSet<Long> taken = changed == null ? new TreeSet<>() : changed;
        changed = new TreeSet<>();
        return taken;
    }

    /** Adds a table, or replaces the one with the same first position. */
    synchronized void put(DataTable table) {
        DataTable old = tables.put(table.first(), table);
        if (old == null) {
            noteChange(table.first(), 1, table.bytes());
        } else if (!old.equals(table)) {
            noteChange(table.first(), 0, table.bytes() - old.bytes());
        }
    }

    synchronized void remove(long first) {
        DataTable old = tables.remove(first);
        if (old != null) {
            noteChange(first, -1, -old.bytes());
        }
    }

    @GuardedBy("this")
    private void noteChange(long first, int moreTables, long moreBytes) {
        Totals before = totals;
        totals = new Totals(before.count() + moreTables, before.bytes() + moreBytes);
        if (changed != null) {
            changed.add(first);
        }
    }
}
