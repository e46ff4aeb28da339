package io.thalweg.broker.producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a producer table atomically, even if it is too large for one write. A log has two derived tables for
 * producer rows. One is active; a leader's rows are staged in the other, and one write then switches the two. A marker
 * row exists while the second table is active. After a crash, staged rows are ignored, and the next copy deletes them.
 */
final class ProducerSlots {
    private static final byte FIRST_TABLE = ProducerTable.STORE_TABLE;
    private static final byte SECOND_TABLE = 4;
    private static final byte MARKER_TABLE = 5;
    private static final byte[] MARKER = {1};

    private final ProducerStore store;
    /** Deletions of whole tables and changes of the marker. They precede the rows of the next write. */
    private final List<ProducerRow> prelude = new ArrayList<>(0);

    private CommittedProducers active;
    private @Nullable CommittedProducers staged;
    private long newestStagedMillis;

    ProducerSlots(ProducerStore store, boolean stored) {
        ProducerStore.Reader reader = store.reader();
        boolean second = stored && reader != null && reader.value(MARKER_TABLE, MARKER) != null;
        this.store = store;
        this.active = new CommittedProducers(store, second ? SECOND_TABLE : FIRST_TABLE, stored);
    }

    CommittedProducers active() {
        return active;
    }

    void stage(List<byte[]> joinedRows) {
        if (staged == null) {
            byte table = active.table() == FIRST_TABLE ? SECOND_TABLE : FIRST_TABLE;
            prelude.add(ProducerRow.removeAll(table));
            staged = new CommittedProducers(store, table, false);
        }
        newestStagedMillis = Math.max(newestStagedMillis, adopt(staged, joinedRows));
    }

    void dropStaged() {
        if (staged != null) {
            prelude.add(ProducerRow.removeAll(staged.table()));
            staged = null;
        }
        newestStagedMillis = 0;
    }

    /** Replaces the active rows with the staged ones and these. Returns their newest append time. */
    long replace(List<byte[]> joinedRows) {
        prelude.add(ProducerRow.removeAll(active.table()));
        if (staged == null) {
            active = new CommittedProducers(store, active.table(), false);
        } else {
            active = staged;
            staged = null;
            prelude.add(marker());
        }
        long newest = Math.max(newestStagedMillis, adopt(active, joinedRows));
        newestStagedMillis = 0;
        return newest;
    }

    /** The store is about to delete all tables of the log. */
    void clear() {
        dropStaged();
        prelude.clear();
        active = new CommittedProducers(store, FIRST_TABLE, false);
    }

    /** As {@link ProducerTable#surviveReset}. */
    byte surviveReset() {
        dropStaged();
        boolean nothingStored = prelude.stream().anyMatch(row -> row.removesAll() && row.table() == active.table());
        prelude.clear();
        if (active.table() == SECOND_TABLE) {
            prelude.add(marker());
        }
        return nothingStored ? ProducerTable.NO_TABLE : active.table();
    }

    private ProducerRow marker() {
        return new ProducerRow(MARKER, active.table() == SECOND_TABLE ? MARKER : null).in(MARKER_TABLE);
    }

    private static long adopt(CommittedProducers target, List<byte[]> joinedRows) {
        long newest = 0;
        for (byte[] joined : joinedRows) {
            Map.Entry<Long, ProducerState> row = ProducerRow.decode(ByteBuffer.wrap(joined));
            target.put(row.getKey(), row.getValue());
            newest = Math.max(newest, row.getValue().lastAppendMillis());
        }
        return newest;
    }

    boolean hasDirtyRows() {
        return active.hasDirtyRows() || !prelude.isEmpty() || (staged != null && staged.hasDirtyRows());
    }

    List<ProducerRow> takeDirtyRows() {
        List<ProducerRow> rows = new ArrayList<>(prelude);
        prelude.clear();
        active.takeDirtyRows(rows);
        if (staged != null) {
            staged.takeDirtyRows(rows);
        }
        return rows;
    }

    void written() {
        active.written();
        if (staged != null) {
            staged.written();
        }
    }
}
