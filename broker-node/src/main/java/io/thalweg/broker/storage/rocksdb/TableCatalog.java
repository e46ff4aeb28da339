package io.thalweg.broker.storage.rocksdb;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Keeps the {@link TableUsage} of every table up to date. It holds a few numbers for each table in memory, and reads
 * the list of a table only when something may have changed. For one thread at a time.
 */
final class TableCatalog {
    /** All tables are counted again when this many bytes have died for each live extent, which bounds the cost. */
    private static final int DEAD_BYTES_PER_EXTENT = 1 << 10;

    /** Otherwise they are counted after this many passes, or after one pass for so many extents if that is later. */
    private static final int PASSES_PER_COUNT = 20;

    private static final int EXTENTS_PER_PASS = 100_000;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final Lifetimes lifetimes;
    private final ExtentLists lists;
    private final LongSupplier usableBytes;
    private final NavigableMap<Long, TableUsage> usages = new TreeMap<>();

    /** Tables whose stored header the collector has changed since they were counted. */
    private final Set<Long> changed = new HashSet<>();

    /** The sources of the current copy. Their lists are verified only when it has ended. */
    private final Set<Long> copying = new HashSet<>();

    private long listedPosition;
    private boolean loaded;
    private long diedBytesAtCount;
    private long sequenceAtCount;
    private long passesSinceCount;

    /** @param usableBytes free space for new lists */
    TableCatalog(Database database, Heads heads, SerialWriter writer, Lifetimes lifetimes, LongSupplier usableBytes) {
        this.usableBytes = usableBytes;
        this.database = database;
        this.heads = heads;
        this.writer = writer;
        this.lifetimes = lifetimes;
        this.lists = new ExtentLists(database);
    }

    /** Called once, after recovery and before the first write. */
    void begin() {
        listedPosition =
                StateReader.number(database, StateRows.CollectorValue.LISTED_POSITION.key(), writer.nextPosition());
        diedBytesAtCount = diedBytes();
    }

    /** The tables by their first positions. */
    NavigableMap<Long, TableUsage> usages() {
        return usages;
    }

    List<Extent> extents(TableUsage usage) {
        return lists.extents(usage.table().first(), usage.header());
    }

    /** Returns a number that grows by the length of every batch that dies. */
    long diedBytes() {
        return writer.betweenWrites(() -> writer.appendedBytes() - heads.sizeBytes());
    }

    /** Lists new tables, and counts those that may have died or that the collector has changed. */
    void refresh(Pass pass) {
        long nextPosition = writer.nextPosition();
        List<DataTable> tables = DataTable.list(database.rocks()).stream()
                .filter(table -> table.hasRuns() || table.last() < nextPosition)
                .toList();
        forgetAllBut(tables);
        listNew(tables, pass);
        for (DataTable table : tables) {
            TableUsage known = usages.get(table.first());
            if (known == null || changed.contains(table.first()) || mayHaveChanged(known, table)) {
                update(table, CutNotes.NONE, pass);
            }
        }
    }

    /**
     * Counts all tables if enough has changed, and corrects the lists of logs that were cut. Called only
     * after a {@link #refresh} that has run to its end.
     *
     * @param exactly whether any change is enough
     */
    void recountIfDue(Pass pass, boolean exactly) {
        long sequence = writer.sequence();
        long diedBytes = diedBytes();
        // A list that is written later is made from the index as it is after these cuts.
        CutNotes cuts = CutNotes.read(database);
        long extents =
                usages.values().stream().mapToLong(TableUsage::liveExtents).sum();
        passesSinceCount++;
        boolean due = !cuts.isEmpty()
                || diedBytes - diedBytesAtCount > (exactly ? 0 : extents * DEAD_BYTES_PER_EXTENT)
                || (sequence != sequenceAtCount
                        && passesSinceCount >= Math.max(PASSES_PER_COUNT, extents / EXTENTS_PER_PASS));
        if (!due) {
            return;
        }
        for (TableUsage usage : List.copyOf(usages.values())) {
            update(usage.table(), cuts, pass);
        }
        if (!cuts.isEmpty()) {
            writer.writeRows(cuts::delete);
        }
        sequenceAtCount = sequence;
        diedBytesAtCount = diedBytes;
        passesSinceCount = 0;
    }

    /** A table that there was no room to list is left out. */
    private void update(DataTable table, CutNotes cuts, Pass pass) {
        ExtentLists.Header header = lists.header(table.first());
        if (header != null) {
            usages.put(table.first(), count(table, header, cuts, pass));
            changed.remove(table.first());
            pass.step();
        }
    }

    private boolean mayHaveChanged(TableUsage known, DataTable table) {
        Extent witness = known.witness();
        return !known.table().equals(table)
                || known.expiring()
                || (witness != null && witness.liveBytes(heads.head(witness.log())) == 0);
    }

    /** Deletes the lists of tables that are gone, or that a crash kept from being ingested. */
    void forgetAllBut(List<DataTable> tables) {
        Set<Long> gone = loaded ? new HashSet<>(usages.keySet()) : lists.tables();
        tables.forEach(table -> gone.remove(table.first()));
        gone.forEach(this::forget);
        loaded = true;
    }

    private void forget(long table) {
        List<byte[]> keys = lists.keys(table);
        writer.writeRows(rows -> keys.forEach(key -> rows.delete(Family.STATE, key)));
        usages.remove(table);
        changed.remove(table);
    }

    private void listNew(List<DataTable> tables, Pass pass) {
        List<DataTable> unlisted = new ArrayList<>();
        for (DataTable table : tables) {
            TableUsage known = usages.get(table.first());
            ExtentLists.Header header = known == null ? lists.header(table.first()) : known.header();
            if (header == null || header.last() != table.last()) {
                unlisted.add(table);
                if (header != null) {
                    forget(table.first());
                }
            }
        }
        if (!unlisted.isEmpty()) {
            listedPosition = new TableLister(database, heads, writer, pass)
                    .list(unlisted, listedPosition, usableBytes.getAsLong());
        }
    }

    private TableUsage count(DataTable table, ExtentLists.Header stored, CutNotes cuts, Pass pass) {
        List<Extent> extents = lists.extents(table.first(), stored);
        if (copying.contains(table.first())
                || (!stored.unverified() && extents.stream().noneMatch(cuts::affects))) {
            return TableUsage.count(table, stored, extents, heads, lifetimes);
        }
        List<Extent> verified = new ArrayList<>();
        for (Extent extent : extents) {
            if (!stored.unverified() && !cuts.affects(extent)) {
                verified.add(extent);
                continue;
            }
            extent.liveBatches(database, heads, table, batches -> {
                batches.forEach(batch -> ExtentLists.add(verified, Extent.of(extent.log(), batch)));
                pass.step();
                return true;
            });
        }
        ExtentLists.Header header = stored.asVerified();
        writer.writeRows(rows -> {
            ExtentLists.putPart(rows, table.first(), 1, verified);
            ExtentLists.putHeader(rows, table.first(), header);
        });
        return TableUsage.count(table, header, verified, heads, lifetimes);
    }

    /** Follows every {@link #willCopyFrom}. The next {@link #refresh} verifies the lists of the sources. */
    void copyEnded() {
        copying.stream().filter(usages::containsKey).forEach(changed::add);
        copying.clear();
    }

    /** Stores that batches are about to be copied out of these tables, so that their lists are verified afterwards. */
    void willCopyFrom(List<TableUsage> sources) {
        sources.forEach(source -> copying.add(source.table().first()));
        writer.writeRows(rows -> sources.forEach(source -> ExtentLists.putHeader(
                rows, source.table().first(), source.header().asUnverified())));
    }
}
