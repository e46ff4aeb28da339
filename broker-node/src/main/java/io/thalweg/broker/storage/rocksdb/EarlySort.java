package io.thalweg.broker.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Chooses new tables of the journal that are sorted by log while they are still cached, so that a reader of one busy
 * log needs one disk operation for each 256 KiB instead of each batch. For one thread at a time.
 *
 * <p>A table is a <i>candidate</i> if most of its bytes are in long-lived logs whose batches lie apart, in pieces below
 * 48 KiB. Each table is examined once, and only the newest candidates are remembered. So there is no backlog,
 * and the work does not depend on the number of tables. A candidate that leaves the cache first is read back in file
 * order if the bandwidth allows that, and otherwise stays unsorted.
 */
final class EarlySort {
    /** With larger pieces, a volume of 3,000 operations per second reaches its 125 MB/s. */
    private static final int SCATTERED_PIECE_BYTES = 48 << 10;

    /** The pieces of a log with a larger part of the table are close enough to be read together. */
    private static final int MIN_PARTS_OF_TABLE = 3;

    private static final int SAMPLED_EXTENTS = 8;
    private static final int SAMPLED_BATCHES = 64;

    private static final long WANTED_RUN_BYTES = 256 << 10;
    private static final long MIN_RUN_BYTES = 2L * SCATTERED_PIECE_BYTES;

    /** Each job ends with a flush of the index. */
    private static final int WANTED_TABLES = 4;
    /** Up to six more tables can arrive before the next call. */
    private static final int MAX_AWAITED_TABLES = 10;

    private static final int MAX_TABLES = 16;

    /** The copies take at most this part of the free space above the reserve, which must be 2 GiB or more. */
    private static final int JOBS_IN_SPARE = 8;

    /** Bounds the reads of a job whose tables do not stay in the cache. */
    private static final int LOADS_PER_TABLE = 2;

    private final Database database;
    private final TableCatalog catalog;
    private final Lifetimes lifetimes;
    private final BatchLoader loader;
    private final long tableBytes;

    /** By the first position of each candidate, the bytes that it adds to a typical run. */
    private final NavigableMap<Long, Long> candidates = new TreeMap<>();

    private long examinedPosition = -1;
    private int loadsLeft;

    EarlySort(Database database, TableCatalog catalog, Lifetimes lifetimes, BatchLoader loader, long tableBytes) {
        this.database = database;
        this.catalog = catalog;
        this.lifetimes = lifetimes;
        this.loader = loader;
        this.tableBytes = tableBytes;
    }

    /**
     * Returns the oldest candidates that there is room for, unless waiting for more would give longer runs.
     *
     * @param idle whether so little is written that waiting would take long
     * @param mayRead whether tables that have left the cache may be read back
     */
    CollectionPolicy.Job next(CollectionPolicy.Space space, boolean idle, boolean mayRead) {
        examineNewTables();
        long roomBytes = Math.min(space.spareBytes(), space.usableBytes()) / JOBS_IN_SPARE;
        if (roomBytes < WANTED_TABLES * tableBytes) {
            return CollectionPolicy.Job.NONE;
        }
        boolean mayWait = !idle;
        List<TableUsage> sources = new ArrayList<>();
        long runBytes = 0;
        int uncached = 0;
        for (Map.Entry<Long, Long> candidate : new TreeMap<>(candidates).entrySet()) {
            TableUsage table = catalog.usages().get(candidate.getKey());
            if (table == null || table.isDead() || table.expiring()) {
                candidates.remove(candidate.getKey());
                continue;
            }
            uncached += loader.isCached(table.table()) ? 0 : 1;
            mayWait &= uncached == 0;
            if (uncached > 0 && !mayRead) {
                candidates.remove(candidate.getKey());
                uncached = 0;
            } else if (uncached > 0 && sources.size() >= WANTED_TABLES && runBytes >= MIN_RUN_BYTES) {
                // The cache has room for few tables.
                break;
            } else if (table.liveBytes() <= roomBytes) {
                roomBytes -= table.liveBytes();
                runBytes += candidate.getValue();
                sources.add(table);
            } else {
                mayWait = false;
            }
        }
        loadsLeft = LOADS_PER_TABLE * sources.size();
        boolean enough = sources.size() >= (runBytes >= WANTED_RUN_BYTES ? WANTED_TABLES : MAX_AWAITED_TABLES);
        return runBytes >= MIN_RUN_BYTES && (enough || !mayWait)
                ? new CollectionPolicy.Job(sources, false)
                : CollectionPolicy.Job.NONE;
    }

    /** Reads the tables of the current job back as far as necessary. Returns whether they are cached or were loaded. */
    boolean load(CollectionPolicy.Job job, boolean mayRead, Pass pass) {
        for (TableUsage source : job.sources()) {
            if (catalog.usages().containsKey(source.table().first()) && !loader.isCached(source.table())) {
                if (!mayRead || loadsLeft-- <= 0) {
                    return false;
                }
                loader.load(source.table(), pass::step);
            }
        }
        return true;
    }

    /** Drops the tables of a job that has ended or failed. Those of a job that has only paused remain candidates. */
    void forget(CollectionPolicy.Job job) {
        job.sources().forEach(table -> candidates.remove(table.table().first()));
    }

    private void examineNewTables() {
        long examined = examinedPosition;
        int count = 0;
        for (TableUsage table : catalog.usages()
                .subMap(examined, false, DataTable.FIRST_RUN_POSITION, false)
                .descendingMap()
                .values()) {
            if (count++ == MAX_TABLES) {
                break;
            }
            examinedPosition = Math.max(examinedPosition, table.table().first());
            long runBytes = runBytes(table);
            if (runBytes > 0) {
                candidates.put(table.table().first(), runBytes);
            }
        }
        while (candidates.size() > MAX_TABLES) {
            candidates.pollFirstEntry();
        }
    }

    /** Samples the extents in proportion to their sizes. Returns 0 if the table is no candidate. */
    private long runBytes(TableUsage table) {
        if (!table.longLived() || CollectionPolicy.isSortedWhole(table)) {
            return 0;
        }
        List<Extent> extents = catalog.extents(table);
        long total = extents.stream().mapToLong(Extent::bytes).sum();
        long passed = 0;
        int samples = 0;
        int scattered = 0;
        long scatteredBytes = 0;
        for (Extent extent : extents) {
            passed += extent.bytes();
            int hits = (int) (passed * SAMPLED_EXTENTS / Math.max(1, total)) - samples;
            samples += hits;
            if (hits > 0 && isScattered(extent, table.table())) {
                scattered += hits;
                scatteredBytes += hits * extent.bytes();
            }
        }
        return 2 * scattered > SAMPLED_EXTENTS ? scatteredBytes / scattered : 0;
    }

    /** Batches at consecutive positions are one piece, as those of a rebuild are. */
    private boolean isScattered(Extent extent, DataTable table) {
        if (extent.bytes() * MIN_PARTS_OF_TABLE > table.bytes()
                || lifetimes.of(extent.log()) == Lifetimes.Lifetime.SHORT) {
            return false;
        }
        long bytes = 0;
        long pieces = 0;
        long nextPosition = -1;
        try (IndexCursor cursor = IndexCursor.below(database, extent.log(), extent.endOffset())) {
            IndexEntry batch = cursor.from(extent.log(), extent.firstOffset());
            for (int count = 0; batch != null && count < SAMPLED_BATCHES; count++) {
                bytes += batch.length();
                pieces += batch.position() == nextPosition ? 0 : 1;
                nextPosition = batch.position() + 1;
                batch = cursor.next(extent.log());
            }
        }
        return bytes < pieces * SCATTERED_PIECE_BYTES;
    }
}
