package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Chooses the batches that are copied out of a table of the journal while the others stay, best while the table is
 * still cached. For one thread at a time. These are:
 *
 * <ul>
 *   <li><i>Survivors</i>, which will live much longer than their neighbors. They would have to be copied when those
 *       expire, and by then the whole table would have to be read from the disk.
 *   <li>Small batches of <i>quiet</i> logs, each of which costs a reader one disk operation.
 * </ul>
 *
 * <p>The originals are garbage until their table is deleted, which limits the share of a table that is copied. A
 * restart forgets which tables were examined, and finds little left in them.
 */
final class Separation {
    private static final int SAMPLED_BATCHES = 16;
    /** A log with fewer records is quick to read wherever they lie. */
    private static final int MIN_QUIET_RECORDS = 64;
    /** Larger batches are read at the bandwidth of the disk, so they are copied only when that frees space. */
    private static final int LARGE_BATCH_BYTES = 64 << 10;

    /** Stays below the garbage for which a table is copied. */
    private static final double QUIET_SHARE = 1.0 / 12;

    private static final double MINOR_SHARE = 1.0 / 64;
    private static final double SURVIVOR_SHARE = 1.0 / 8;
    /** The originals of survivors may also take this much of the 30 seconds of writes in the sizing formula. */
    private static final double DUPLICATED_MILLIS = 15_000;
    /** The share of a table from which a log is not quiet, or an expiry makes the table worth copying. */
    private static final double MAJOR_SHARE = 0.25;
    /** Covers the interval of retention. */
    private static final long MARGIN_MILLIS = 60_000;

    private static final int JOB_TABLES = 4;
    private static final int MIN_SPARE_TABLES = 2;

    private static final int MAX_EXAMINED_TABLES = 64;

    private final Database database;
    private final Heads heads;
    private final TableCatalog catalog;
    private final Lifetimes lifetimes;
    private final GarbageCollector.Surroundings sizes;
    private final NavigableSet<Long> unexamined = new TreeSet<>();

    /** Tables that still have small batches of quiet logs. */
    private final NavigableSet<Long> scatteredTables = new TreeSet<>();

    private final Map<Long, Finding> findings = new HashMap<>();
    private final Map<LogId, Long> batchBytes = new HashMap<>();

    /**
     * What stays in a table whose survivors were copied.
     *
     * @param expiryMillis by when all of it is expected to be dead
     */
    private record Finding(long liveBytes, long expiryMillis) {}

    /** @param job is urgent if it has survivors, because falling behind would make them expensive */
    record Choice(CollectionPolicy.Job job, List<TableCopier.Piece> pieces) {}

    Separation(
            Database database,
            Heads heads,
            TableCatalog catalog,
            Lifetimes lifetimes,
            GarbageCollector.Surroundings sizes) {
        this.database = database;
        this.heads = heads;
        this.catalog = catalog;
        this.lifetimes = lifetimes;
        this.sizes = sizes;
        catalog.index().watch(this::examineLater, this::drop);
    }

    private void examineLater(Long table) {
        drop(table);
        if (!DataTable.isInRun(table) && catalog.usages().containsKey(table)) {
            unexamined.add(table);
        }
    }

    private void drop(Long table) {
        unexamined.remove(table);
        scatteredTables.remove(table);
        findings.remove(table);
    }

    /**
     * Returns the test for tables that are expected to die as a whole, so that copying their rest would be wasted.
     * Unless that happens soon, they must have no other garbage, and the disk must have room for all garbage.
     */
    Predicate<TableUsage> awaitsExpiry(CollectionPolicy.Space space, long nowMillis) {
        boolean garbageFits = CollectionPolicy.usedAllowance(catalog.index().garbageBytes(), space) <= 1;
        return table -> {
            Finding found = findings.get(table.table().first());
            if (found == null || nowMillis >= found.expiryMillis() || !hasRoom(space)) {
                return false;
            }
            double lost = 1 - (double) table.liveBytes() / (double) found.liveBytes();
            return found.expiryMillis() - nowMillis <= 2 * MARGIN_MILLIS
                    ? lost <= MAJOR_SHARE
                    : garbageFits && lost <= MINOR_SHARE;
        };
    }

    /** Has the tables of a failed job examined again. */
    void forget(CollectionPolicy.Job job) {
        job.sources().forEach(table -> examineLater(table.first()));
    }

    /** Whether the table had too many small batches to separate them all. */
    boolean isScattered(TableUsage table) {
        return scatteredTables.contains(table.first());
    }

    /** Returns the newest tables that are {@linkplain #isScattered scattered}. */
    List<TableUsage> scattered() {
        List<TableUsage> tables = new ArrayList<>();
        Iterator<Long> next = scatteredTables.descendingIterator();
        while (next.hasNext() && tables.size() < Candidates.WINDOW) {
            tables.add(catalog.usages().get(next.next()));
        }
        return tables;
    }

    private boolean hasRoom(CollectionPolicy.Space space) {
        return Math.min(space.spareBytes(), space.usableBytes()) >= MIN_SPARE_TABLES * sizes.tableBytes();
    }

    /** Examines tables among the newest so many, until there is enough for a job. Each is examined once. */
    Choice next(int newest, CollectionPolicy.Space space, Pass pass) {
        boolean tight = 2 * CollectionPolicy.usedAllowance(catalog.index().garbageBytes(), space) > 1;
        List<TableUsage> due = hasRoom(space) ? unexaminedAmong(newest) : List.of();
        // Sampling costs a lookup for each log, so old tables make do with the earlier samples.
        if (!due.isEmpty() && !catalog.predatesStart(due.get(0).first())) {
            batchBytes.clear();
        }
        Iterator<TableUsage> tables = due.iterator();
        List<TableUsage> sources = new ArrayList<>();
        List<TableCopier.Piece> pieces = new ArrayList<>();
        boolean urgent = false;
        for (long bytes = 0;
                tables.hasNext()
                        && sources.size() < JOB_TABLES
                        && bytes < sizes.bufferBytes() / 2
                        && (newest < Integer.MAX_VALUE || pass.hasTimeLeft()); ) {
            TableUsage table = tables.next();
            List<Extent> chosen = examine(table, tight, pass.nowMillis());
            if (!chosen.isEmpty()) {
                sources.add(table);
                chosen.forEach(
                        extent -> pieces.add(new TableCopier.Piece(table.table(), extent, lifetimes.of(extent.log()))));
                bytes += liveBytes(chosen);
                urgent |= awaitsExpiry(space, pass.nowMillis()).test(table);
            }
            pass.step();
        }
        return new Choice(new CollectionPolicy.Job(sources, urgent), pieces);
    }

    /** Returns the newest first. Most tables from before the start were examined then, so it takes few of them. */
    private List<TableUsage> unexaminedAmong(int newest) {
        long lowest = 0;
        if (newest < catalog.usages().size()) {
            lowest = DataTable.FIRST_RUN_POSITION;
            for (int count = 0; count < newest; count++) {
                lowest = Objects.requireNonNullElse(catalog.usages().lowerKey(lowest), 0L);
            }
        }
        List<TableUsage> tables = new ArrayList<>();
        Iterator<Long> next = unexamined.tailSet(lowest, true).descendingIterator();
        for (int old = 0; next.hasNext() && old < JOB_TABLES && tables.size() < MAX_EXAMINED_TABLES; ) {
            long table = next.next();
            tables.add(catalog.usages().get(table));
            old += catalog.predatesStart(table) ? 1 : 0;
        }
        return tables;
    }

    private List<Extent> examine(TableUsage table, boolean tight, long nowMillis) {
        boolean copiedAnyway = CollectionPolicy.isSortedWhole(table)
                || 2 * table.liveBytes() < table.header().listedBytes();
        List<Extent> live = copiedAnyway
                ? List.of()
                : catalog.extents(table).stream()
                        .filter(extent -> liveBytes(extent) > 0)
                        .toList();
        double bytes = (double) table.table().bytes();
        long bulkMillis = lifetimeOfShare(live, MAJOR_SHARE * bytes);
        List<Extent> survivors = live.stream()
                .filter(extent -> (lifetimes.millis(extent.log()) - MARGIN_MILLIS) / 2 > bulkMillis
                        && batchBytes(extent) < LARGE_BATCH_BYTES)
                .toList();
        double allowed = (tight ? 0 : SURVIVOR_SHARE) + DUPLICATED_MILLIS / (double) Math.max(1, bulkMillis);
        Set<Extent> chosen =
                new LinkedHashSet<>((double) liveBytes(survivors) <= allowed * bytes ? survivors : List.of());
        long taken = liveBytes(chosen);
        // A few survivors leave too little garbage to cause a copy, and are cheap to read later.
        long expiryMillis = (double) taken > MINOR_SHARE * bytes ? nowMillis + bulkMillis + MARGIN_MILLIS : 0;
        double deadShare = (double) (table.header().listedBytes() - table.liveBytes()) / bytes;
        double quietShare = Math.min(tight ? MINOR_SHARE : 1, QUIET_SHARE - deadShare);
        boolean scattered = false;
        for (Extent extent : quiet(live, bytes)) {
            if ((double) (taken + liveBytes(extent)) <= quietShare * bytes && chosen.add(extent)) {
                taken += liveBytes(extent);
            }
            scattered |= !chosen.contains(extent);
        }
        unexamined.remove(table.first());
        if (scattered) {
            scatteredTables.add(table.first());
        }
        if (expiryMillis != 0) {
            findings.put(table.first(), new Finding(table.liveBytes() - taken, expiryMillis));
        }
        return List.copyOf(chosen);
    }

    /** Returns the age at which so many bytes have expired. */
    private long lifetimeOfShare(List<Extent> extents, double bytes) {
        long expired = 0;
        for (Extent extent : extents.stream()
                .sorted(Comparator.comparingLong(each -> lifetimes.millis(each.log())))
                .toList()) {
            expired += liveBytes(extent);
            if ((double) expired >= bytes) {
                return lifetimes.millis(extent.log());
            }
        }
        return Long.MAX_VALUE;
    }

    /** Returns the extents of quiet logs, the quietest first. */
    private List<Extent> quiet(List<Extent> extents, double tableBytes) {
        return extents.stream()
                .filter(extent -> (double) extent.bytes() < MAJOR_SHARE * tableBytes && isQuiet(extent))
                .sorted(Comparator.comparingLong(Extent::bytes))
                .toList();
    }

    private boolean isQuiet(Extent extent) {
        LogHead head = heads.head(extent.log());
        return head != null
                && lifetimes.of(extent.log()) != Lifetimes.Lifetime.SHORT
                && batchBytes(extent) < CollectionPolicy.SMALL_BATCH_BYTES
                && head.end().offset() - head.state().logStart() >= MIN_QUIET_RECORDS;
    }

    /** Returns the mean size of some batches of the extent's log. */
    private long batchBytes(Extent extent) {
        return batchBytes.computeIfAbsent(extent.log(), log -> {
            long bytes = 0;
            int count = 0;
            try (IndexCursor cursor = IndexCursor.below(database, log, Long.MAX_VALUE)) {
                for (IndexEntry batch = cursor.from(log, extent.firstOffset());
                        batch != null && count < SAMPLED_BATCHES;
                        batch = cursor.next(log)) {
                    bytes += batch.length();
                    count++;
                }
            }
            return bytes / Math.max(1, count);
        });
    }

    private long liveBytes(Collection<Extent> extents) {
        return extents.stream().mapToLong(this::liveBytes).sum();
    }

    private long liveBytes(Extent extent) {
        return extent.liveBytes(heads.head(extent.log()));
    }
}
