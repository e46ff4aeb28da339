package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Writes the first {@link ExtentLists} of tables from the index. New tables of the journal hold the newest batches of
 * their logs, so normally each log is walked from its end back to them. Older versions moved batches through the
 * journal, so their tables need one walk of the whole index. For one thread.
 */
final class TableLister {
    private static final int MAX_EXTENTS_IN_MEMORY = 200_000;
    private static final int BATCHES_PER_STEP = 8_192;

    /** What an extent can take on the disk, in the journal and in the flush. */
    private static final int BYTES_PER_EXTENT = 64;

    /** Old tables are surveyed first unless this part of their size is free. */
    private static final int PART_OF_TABLES_FREE = 8;

    private static final int MIN_LISTED_EXTENTS = 1_000;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final Pass pass;
    private final NavigableMap<Long, Listing> listings = new TreeMap<>();
    private int extentsInMemory;

    private static final class Listing {
        private final DataTable table;

        /** The highest position of this table and those before it. RocksDB can merge tables around another one. */
        private final long reach;

        private final List<Extent> extents = new ArrayList<>();
        private long earlierExtents;
        private long bytes;
        private long batches;
        private int parts;

        Listing(DataTable table, long reach) {
            this.table = table;
            this.reach = reach;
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
     * @param usableBytes of the disk; if the lists might not fit, only the emptiest tables are listed for now
     * @return the same position for the next walk
     */
    long list(List<DataTable> tables, long listedPosition, long usableBytes) {
        boolean onlyNew = tables.get(0).first() >= listedPosition
                && !tables.get(tables.size() - 1).hasRuns();
        boolean fits = onlyNew
                || usableBytes > tables.stream().mapToLong(DataTable::bytes).sum() / PART_OF_TABLES_FREE;
        List<DataTable> chosen =
                fits ? tables : emptiest(tables, Math.max(MIN_LISTED_EXTENTS, usableBytes / 2 / BYTES_PER_EXTENT));
        walk(chosen, onlyNew, this::storePart);
        long next = listedPosition;
        for (Listing listing : listings.values()) {
            next = listing.table.hasRuns() ? next : Math.max(next, listing.table.last() + 1);
            finish(listing, next);
        }
        return next;
    }

    /** Walks the index without writing anything. Dead tables come first, and have no extents. */
    private List<DataTable> emptiest(List<DataTable> tables, long maxExtents) {
        walk(tables, false, this::dropExtents);
        listings.values().forEach(this::dropExtents);
        List<Listing> byLiveShare = new ArrayList<>(listings.values());
        byLiveShare.sort(
                Comparator.comparingDouble(listing -> (double) listing.bytes / (double) listing.table.bytes()));
        List<DataTable> chosen = new ArrayList<>();
        long extents = 0;
        for (int index = 0; index < byLiveShare.size() && extents < maxExtents; index++) {
            chosen.add(byLiveShare.get(index).table);
            extents += byLiveShare.get(index).earlierExtents;
        }
        chosen.sort(Comparator.comparingLong(DataTable::first));
        return chosen;
    }

    /** @param spill takes the extents of a listing out of memory */
    private void walk(List<DataTable> tables, boolean onlyNew, Consumer<Listing> spill) {
        listings.clear();
        long reach = -1;
        for (DataTable table : tables) {
            reach = Math.max(reach, table.last());
            listings.put(table.first(), new Listing(table, reach));
        }
        for (LogId log : List.copyOf(heads.all().keySet())) {
            long offset = Long.MAX_VALUE;
            while (offset > 0) {
                offset = walkBack(log, offset, onlyNew, listings.firstKey());
                if (extentsInMemory > MAX_EXTENTS_IN_MEMORY) {
                    listings.values().forEach(spill);
                }
                pass.step();
            }
        }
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

    /** Tables are deleted by their ranges, so a batch keeps every table whose range has its position. */
    private void add(LogId log, IndexEntry entry) {
        Map.Entry<Long, Listing> below = listings.floorEntry(entry.position());
        for (;
                below != null && below.getValue().reach >= entry.position();
                below = listings.lowerEntry(below.getKey())) {
            Listing listing = below.getValue();
            if (listing.table.contains(entry.position())) {
                extentsInMemory -= listing.extents.size();
                ExtentLists.add(listing.extents, Extent.of(log, entry));
                extentsInMemory += listing.extents.size();
                listing.bytes += entry.length();
                listing.batches++;
            }
        }
    }

    private void dropExtents(Listing listing) {
        listing.earlierExtents += listing.extents.size();
        extentsInMemory -= listing.extents.size();
        listing.extents.clear();
    }

    private void storePart(Listing listing) {
        if (!listing.extents.isEmpty()) {
            listing.parts++;
            writer.writeRows(rows -> ExtentLists.putPart(rows, listing.table.first(), listing.parts, listing.extents));
            dropExtents(listing);
        }
    }

    /** The position is stored with the header. If it were ahead after a crash, the whole index would be walked. */
    private void finish(Listing listing, long listedPosition) {
        storePart(listing);
        DataTable table = listing.table;
        boolean hadDead = listing.batches != table.last() - table.first() + 1;
        ExtentLists.Header header =
                new ExtentLists.Header(table.last(), listing.bytes, hadDead, false, 0, listing.parts);
        writer.writeRows(rows -> {
            rows.put(Family.STATE, StateRows.CollectorValue.LISTED_POSITION.key(), StateRows.number(listedPosition));
            ExtentLists.putHeader(rows, table.first(), header);
        });
    }
}
