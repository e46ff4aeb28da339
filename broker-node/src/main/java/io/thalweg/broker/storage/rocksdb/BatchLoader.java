package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.cache.PageCache;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds batches in their files, and brings them into the page cache. Its results are hints: a reader still checks what
 * it reads, and reports what is missing. Thread-safe.
 */
final class BatchLoader {
    private static final int SAMPLES = 6;
    private static final int RANGE_BYTES = 128 << 10;
    private static final int PART_BYTES = 4 << 20;
    /** Each takes two operations for its index, and must stay open until its batches are read. */
    private static final int MAX_INDEXED_TABLES = TableFiles.MAX_OPEN / 2;

    private final Database database;
    private final TableFiles tables;
    private final TableHandles handles;
    private final DiskReads disk;

    /** The ranges that hold the first so many batches of a list. */
    record Located(int batches, List<FileRange> ranges) {}

    BatchLoader(Database database, TableFiles tables, TableHandles handles, DiskReads disk) {
        this.database = database;
        this.tables = tables;
        this.handles = handles;
        this.disk = disk;
    }

    /** Judges by some of the batches, and does not wait for the disk. */
    boolean isCached(List<IndexEntry> batches) {
        if (!hasCachedIndexes(batches)) {
            return false;
        }
        List<FileRange> elsewhere = new ArrayList<>();
        for (IndexEntry sample : samples(batches)) {
            FileRange range = rangeOf(sample);
            PageCache.Residency residency = range == null ? null : residencyInTable(sample, range);
            if (residency == PageCache.Residency.MISSING) {
                return false;
            }
            if (range != null && residency == null) {
                elsewhere.add(range);
            }
        }
        return disk.missing(elsewhere).isEmpty();
    }

    /** As {@link #isCached(List)}, for the parts of the tables' indexes that locate the batches. */
    boolean hasCachedIndexes(List<IndexEntry> batches) {
        List<IndexEntry> samples = samples(batches);
        return disk.missing(indexRanges(samples, tables::unreadEnd)).isEmpty()
                && disk.missing(indexRanges(samples, tables::unreadIndexPart)).isEmpty();
    }

    private static List<IndexEntry> samples(List<IndexEntry> batches) {
        List<IndexEntry> samples = new ArrayList<>(SAMPLES);
        int count = Math.min(SAMPLES, batches.size());
        for (int sample = 0; sample < count; sample++) {
            samples.add(batches.get((batches.size() - 1) * sample / Math.max(1, count - 1)));
        }
        return samples;
    }

    /** Returns null if the range is in the journal, or if no handle is available for its table. */
    private PageCache.@Nullable Residency residencyInTable(IndexEntry batch, FileRange range) {
        DataTable table = tables.find(batch.position());
        if (table == null || !table.path().equals(range.file())) {
            return null;
        }
        TableHandles.Handle handle;
        try {
            handle = handles.borrow(table);
        } catch (IOException e) {
            return null;
        }
        try {
            return handle.probe().residency(range.from(), range.to());
        } finally {
            handles.release(handle);
        }
    }

    /** Judges by some pages of the table. */
    boolean isCached(DataTable table) {
        return disk.missing(LongStream.range(0, SAMPLES)
                        .map(sample -> table.bytes() * sample / SAMPLES)
                        .mapToObj(place -> new FileRange(table.path(), place, place + 1))
                        .toList())
                .isEmpty();
    }

    /** Loads a whole table in file order, and calls back after each part. */
    void load(DataTable table, Runnable betweenParts) {
        for (long part = 0; part < table.bytes(); part += PART_BYTES) {
            List<FileRange> ranges = new ArrayList<>();
            long end = Math.min(table.bytes(), part + PART_BYTES);
            for (long from = part; from < end; from += RANGE_BYTES) {
                ranges.add(new FileRange(table.path(), from, Math.min(end, from + RANGE_BYTES)));
            }
            disk.await(ranges);
            betweenParts.run();
        }
    }

    /**
     * Locates at least one batch, and more until reading them has a cost. May wait for the indexes of their tables.
     *
     * @param maxCost see {@link FileRange#cost}
     */
    Located locate(List<IndexEntry> wanted, long maxCost) {
        List<IndexEntry> batches = inFirstTables(wanted);
        disk.await(indexRanges(batches, tables::unreadEnd));
        disk.await(indexRanges(batches, tables::unreadIndexPart));
        List<FileRange> ranges = new ArrayList<>();
        int count = 0;
        for (long cost = 0; count < batches.size() && cost < maxCost; count++) {
            FileRange range = rangeOf(batches.get(count));
            int before = ranges.size();
            if (range != null) {
                DiskReads.add(ranges, range);
            }
            cost += before > 0 && ranges.size() > before
                    ? ranges.get(before - 1).cost()
                    : 0;
        }
        return new Located(count, ranges);
    }

    /** Loads the batches that {@link #locate} returns, and returns their number. */
    @CanIgnoreReturnValue
    int await(List<IndexEntry> batches, long maxCost) {
        Located located = locate(batches, maxCost);
        disk.await(located.ranges());
        return located.batches();
    }

    private List<IndexEntry> inFirstTables(List<IndexEntry> batches) {
        DataTable table = null;
        int count = 0;
        for (int index = 0; index < batches.size(); index++) {
            IndexEntry batch = batches.get(index);
            if ((table == null || !table.contains(batch.position())) && needsIndex(batch)) {
                if (count++ == MAX_INDEXED_TABLES) {
                    return batches.subList(0, index);
                }
                table = tables.find(batch.position());
            }
        }
        return batches;
    }

    private boolean needsIndex(IndexEntry batch) {
        return !DataTable.isInRun(batch.position()) && database.rangeInJournal(batch.position()) == null;
    }

    private List<FileRange> indexRanges(List<IndexEntry> batches, LongFunction<@Nullable FileRange> level) {
        List<FileRange> ranges = new ArrayList<>();
        for (IndexEntry batch : batches) {
            FileRange range = needsIndex(batch) ? level.apply(batch.position()) : null;
            if (range != null) {
                DiskReads.add(ranges, range);
            }
        }
        return ranges;
    }

    private @Nullable FileRange rangeOf(IndexEntry batch) {
        FileRange inJournal = database.rangeInJournal(batch.position());
        return inJournal != null ? inJournal : tables.rangeOf(batch.position(), batch.length());
    }
}
