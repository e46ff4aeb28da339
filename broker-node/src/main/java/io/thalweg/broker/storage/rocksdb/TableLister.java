package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Writes the first {@link ExtentLists} of tables from the index. New tables of the journal hold the newest batches of
 * their logs, so normally each log is walked from its end back to them. Older versions moved batches through the
 * journal, so their tables need one walk of the whole index. An instance makes one walk.
 */
final class TableLister {
    private static final int MAX_EXTENTS_IN_MEMORY = 200_000;
    private static final int BATCHES_PER_STEP = 8_192;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final Pass pass;
    private final NavigableMap<Long, Listing> listings = new TreeMap<>();
    private int extentsInMemory;

    private static final class Listing {
        private final DataTable table;
        private final List<Extent> extents = new ArrayList<>();
        private long bytes;
        private long batches;
        private int parts;

        Listing(DataTable table) {
            this.table = table;
        }
    }

    TableLister(Database database, Heads heads, SerialWriter writer, Pass pass) {
        this.database = database;
        this.heads = heads;
        this.writer = writer;
        this.pass = pass;
    }

    /**
     * @param tables in ascending order. All their index rows have been written, so concurrent writes can only remove
     *     batches from them
     * @param listedPosition no batch at or above this position of the journal was ever moved or copied
     * @return the same position for the next walk
     */
    long list(List<DataTable> tables, long listedPosition) {
        tables.forEach(table -> listings.put(table.first(), new Listing(table)));
        long lowest = listings.firstKey();
        boolean onlyNew = lowest >= listedPosition && !DataTable.isInRun(listings.lastKey());
        for (LogId log : List.copyOf(heads.all().keySet())) {
            long offset = Long.MAX_VALUE;
            while (offset > 0) {
                offset = walkBack(log, offset, onlyNew, lowest);
                if (extentsInMemory > MAX_EXTENTS_IN_MEMORY) {
                    listings.values().forEach(this::storePart);
                }
                pass.step();
            }
        }
        long next = tables.stream()
                .filter(table -> !table.hasRuns())
                .mapToLong(table -> table.last() + 1)
                .reduce(listedPosition, Math::max);
        writer.note(StateRows.CollectorValue.LISTED_POSITION.key(), StateRows.number(next));
        listings.values().forEach(this::finish);
        return next;
    }

    /** Adds some batches below an offset, and returns the offset to go on below; 0 at the end. */
    private long walkBack(LogId log, long below, boolean onlyNew, long lowest) {
        LogHead head = heads.head(log);
        if (head == null) {
            return 0;
        }
        try (IndexCursor cursor = IndexCursor.below(database, log, below)) {
            IndexEntry entry = cursor.floor(log, below - 1);
            for (int seen = 1;
                    entry != null && entry.nextOffset() > head.state().logStart();
                    seen++) {
                if (onlyNew && (entry.position() < lowest || DataTable.isInRun(entry.position()))) {
                    return 0;
                }
                add(log, entry);
                if (seen == BATCHES_PER_STEP) {
                    return entry.baseOffset();
                }
                entry = cursor.previous(log);
            }
        }
        return 0;
    }

    private void add(LogId log, IndexEntry entry) {
        Map.Entry<Long, Listing> floor = listings.floorEntry(entry.position());
        if (floor != null && floor.getValue().table.contains(entry.position())) {
            Listing listing = floor.getValue();
            extentsInMemory -= listing.extents.size();
            ExtentLists.add(listing.extents, Extent.of(log, entry));
            extentsInMemory += listing.extents.size();
            listing.bytes += entry.length();
            listing.batches++;
        }
    }

    private void storePart(Listing listing) {
        if (!listing.extents.isEmpty()) {
            listing.parts++;
            writer.writeRows(rows -> ExtentLists.putPart(rows, listing.table.first(), listing.parts, listing.extents));
            extentsInMemory -= listing.extents.size();
            listing.extents.clear();
        }
    }

    private void finish(Listing listing) {
        storePart(listing);
        DataTable table = listing.table;
        boolean hadDead = listing.batches != table.last() - table.first() + 1;
        ExtentLists.Header header =
                new ExtentLists.Header(table.last(), listing.bytes, hadDead, false, 0, listing.parts);
        writer.writeRows(rows -> ExtentLists.putHeader(rows, table.first(), header));
    }
}
