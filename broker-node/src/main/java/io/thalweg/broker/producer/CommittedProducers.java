package io.thalweg.broker.producer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from producer id to committed state, backed by one derived table. A changed row stays in memory until
 * {@link #takeDirtyRows} has returned it and {@link #written} has confirmed the write. Eviction therefore never changes
 * the result of a lookup.
 */
final class CommittedProducers {
    private static final int SCAN_ROWS = 1_024;

    /** Consecutive rows, and the id at which the next page starts, or {@link ProducerRows#NO_MORE}. */
    record Page(NavigableMap<Long, ProducerState> rows, long next) {
        boolean last() {
            return next == ProducerRows.NO_MORE;
        }
    }

    /** A row that the store lacks so far; an empty one is a removal. */
    private record Change(Optional<ProducerState> row, boolean taken) {}

    private final ProducerStore store;
    private final byte table;
    private final long owner;
    private final NavigableMap<Long, Change> unwritten = new TreeMap<>();

    /** Null until the first write of a new table. Before it, the store may still have the rows of a predecessor. */
    private ProducerStore.@Nullable Reader reader;

    private int dirtyRows;
    private boolean writing;

    /** @param stored false for an empty table; the caller clears the stored one no later than in its first write */
    CommittedProducers(ProducerStore store, byte table, boolean stored) {
        this.store = store;
        this.table = table;
        this.owner = store.cache().newOwner();
        this.reader = stored ? store.reader() : null;
    }

    byte table() {
        return table;
    }

    @Nullable
    ProducerState get(long producerId) {
        Change change = unwritten.get(producerId);
        if (change != null) {
            return change.row().orElse(null);
        }
        ProducerStore.Reader source = reader;
        return source == null
                ? null
                : store.cache()
                        .get(owner, producerId, () -> read(source, producerId))
                        .orElse(null);
    }

    private Optional<ProducerState> read(ProducerStore.Reader source, long producerId) {
        return Optional.ofNullable(source.value(table, ProducerRow.key(producerId)))
                .map(ProducerRow::decodeStored);
    }

    /** Sets a row, or removes it if the state is null. */
    void put(long producerId, @Nullable ProducerState state) {
        Change earlier = unwritten.put(producerId, new Change(Optional.ofNullable(state), false));
        dirtyRows += earlier == null || earlier.taken() ? 1 : 0;
    }

    /** Reads at most {@code maxRows} stored and as many unwritten rows, bypassing the cache. Any page can be empty. */
    Page page(long from, int maxRows) {
        NavigableMap<Long, ProducerState> rows = new TreeMap<>();
        if (reader != null) {
            reader.scan(table, ProducerRow.key(from), (key, value) -> {
                rows.put(ByteBuffer.wrap(key).getLong(), ProducerRow.decodeStored(value));
                return rows.size() <= maxRows;
            });
        }
        long next = rows.size() > maxRows ? rows.pollLastEntry().getKey() : ProducerRows.NO_MORE;
        Map<Long, Change> changes =
                next == ProducerRows.NO_MORE ? unwritten.tailMap(from) : unwritten.subMap(from, next);
        int merged = 0;
        for (Map.Entry<Long, Change> change : changes.entrySet()) {
            long producerId = change.getKey();
            Optional<ProducerState> row = change.getValue().row();
            if (row.isEmpty()) {
                rows.remove(producerId);
            } else if (++merged > maxRows) {
                return new Page(rows.headMap(producerId, false), producerId);
            } else {
                rows.put(producerId, row.get());
            }
        }
        return new Page(rows, next);
    }

    /** Reads the whole table, in bounded memory. The visitor may change the row that it receives. */
    void forEach(BiConsumer<Long, ProducerState> visitor) {
        long from = ProducerRows.FIRST;
        while (from != ProducerRows.NO_MORE) {
            Page page = page(from, SCAN_ROWS);
            page.rows().forEach(visitor);
            from = page.next();
        }
    }

    boolean hasDirtyRows() {
        return dirtyRows > 0;
    }

    int dirtyRows() {
        return dirtyRows;
    }

    void takeDirtyRows(List<ProducerRow> into) {
        for (Map.Entry<Long, Change> entry : unwritten.entrySet()) {
            if (!entry.getValue().taken()) {
                long producerId = entry.getKey();
                Optional<ProducerState> row = entry.getValue().row();
                into.add((row.isEmpty() ? ProducerRow.remove(producerId) : ProducerRow.stored(producerId, row.get()))
                        .in(table));
                entry.setValue(new Change(row, true));
                writing = true;
            }
        }
        dirtyRows = 0;
    }

    /** The store has all rows that were taken. */
    void written() {
        if (!writing || store.reader() == null) {
            return;
        }
        writing = false;
        reader = store.reader();
        unwritten.forEach((producerId, change) -> {
            if (change.taken() && change.row().isPresent()) {
                store.cache().put(owner, producerId, change.row());
            } else if (change.taken()) {
                store.cache().invalidate(owner, producerId);
            }
        });
        unwritten.values().removeIf(Change::taken);
    }
}
