package io.thalweg.broker.storage.rocksdb;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Chooses the tables whose live batches are copied next. See docs/design/storage.md#garbage-collection.
 *
 * <p>Tables are copied for these reasons:
 *
 * <ul>
 *   <li>Space: garbage exceeds 12% of the live bytes plus two tables, or a third of the space that is neither live nor
 *       reserved. The emptiest tables are copied, and all that are at least half garbage.
 *   <li>Nearly dead: less than 1/64 of a table is live.
 *   <li>Erasure: during a sweep, every table with a dead batch is copied.
 *   <li>Small files: eight tables below 4 MiB, or below 32 MiB with short runs, have a similar size.
 *   <li>Sorting: 16 tables, or fewer if the broker is idle, have batches below 8 KiB of at least 16 logs that live an
 *       hour or more. The number of logs does not matter if frames take a quarter of the table. Fewer tables suffice
 *       if they have about 200,000 batches, and 4,096 for each log.
 *   <li>Short runs: 512 MiB of tables have runs below 64 KiB that small jobs wrote.
 * </ul>
 *
 * <p>Garbage includes the frames around the batches in a table of the journal. A table with less than 10% garbage is
 * not copied for space, or 3% when the disk is the limit. Neither is a table whose live bytes will expire within two
 * passes, unless the disk is full. The store estimates lifetimes from the movement of the log starts, so they work for
 * retention, trims and compaction alike.
 *
 * <p>A job copies at most 16 tables' worth of live bytes, and at most a quarter of the free space above the reserve. On
 * a full disk it copies one table, or half a table's worth, into the reserve. While producers write, the collector
 * rests three times as long as it works, unless space is short or garbage has reached twice its limit.
 */
final class CollectionPolicy {
    private static final double GARBAGE_PER_LIVE_BYTE = 0.12;
    private static final int TOLERATED_TABLES = 2;

    /** Garbage may take a third of the space that is neither live nor reserved. */
    private static final int PARTS_OF_SPARE = 3;

    private static final double MIN_GARBAGE = 0.1;
    private static final double MIN_GARBAGE_ON_FULL_DISK = 0.03;
    private static final double WORTH_JOINING = 0.5;
    private static final double NEARLY_DEAD = 63.0 / 64;
    private static final int GARBAGE_GRADES = 32;

    private static final int JOB_TABLES = 16;
    private static final int URGENT_JOB_BATCHES = 250_000;

    /** Bounds how long a job takes, and so how long its copies are on the disk twice. */
    private static final int JOB_BATCHES = 2_000_000;

    /**
     * A sorting job with four full runs of each log gains nothing from more tables. Meanwhile RocksDB would compact
     * the index rows of their batches again and again, and the copier would read them in a sparser order.
     */
    private static final int SORTED_BATCHES_PER_LOG = 4 * TableCopier.MAX_RUN_BATCHES;

    /** Each job ends with a flush, so it has at least as many batches as fill a table at this size. */
    private static final int TINY_BATCH_BYTES = 320;

    private static final double MAX_FRAMING = 0.25;
    private static final int JOBS_IN_SPARE = 4;

    private static final int SMALL_TABLES_IN_ONE = 16;
    private static final int MERGED_TABLES = 8;
    private static final int BITS_OF_SIZE_CLASS = 3;

    private static final int SCATTERED_LOGS = 16;
    static final int SMALL_BATCH_BYTES = 8 << 10;
    private static final int SHORT_RUNS_IN_TABLE = 1_024;
    private static final int WELL_SORTED_TABLES = 4;
    private static final int UNCACHED_JOB_TABLES = 4;
    /** Reading scattered batches takes up to about this many times their bytes. */
    private static final int READ_PER_LIVE_BYTE = 64;

    /** Of equally empty tables the newest come first, whose batches will live the longest. */
    static final Comparator<TableUsage> EMPTIEST_FIRST = Comparator.comparingInt(
                    (TableUsage table) -> (int) (table.garbageShare() * GARBAGE_GRADES))
            .thenComparingLong(TableUsage::first)
            .reversed();

    private final long tableBytes;

    /**
     * The disk at one moment.
     *
     * @param spareBytes free space above the reserve; negative within it
     * @param usableBytes free space that a flush does not need
     */
    record Space(long spareBytes, long usableBytes) {}

    /**
     * The garbage that jobs can free.
     *
     * @param emptiest some tables, in the order of {@link #EMPTIEST_FIRST}
     * @param garbageBytes of the whole store
     * @param liveBytes of the whole store
     */
    record Garbage(List<TableUsage> emptiest, long garbageBytes, long liveBytes) {}

    /**
     * Tables to copy.
     *
     * @param urgent whether the copy must not pause for writers
     */
    record Job(List<TableUsage> sources, boolean urgent) {
        static final Job NONE = new Job(List.of(), false);

        long liveBytes() {
            return live(sources);
        }
    }

    CollectionPolicy(long tableBytes) {
        this.tableBytes = tableBytes;
    }

    /** Frees space, the emptiest tables first. */
    Job toFreeSpace(Garbage found, Space space) {
        long garbage = found.garbageBytes();
        long byDisk = allowedByDisk(garbage, space);
        long byLive = (long) (GARBAGE_PER_LIVE_BYTE * (double) found.liveBytes()) + TOLERATED_TABLES * tableBytes;
        long allowed = Math.min(byDisk, byLive);
        double minShare = garbage > byDisk ? MIN_GARBAGE_ON_FULL_DISK : MIN_GARBAGE;
        List<TableUsage> candidates = found.emptiest().stream()
                .filter(table -> table.garbageShare() >= minShare && (!table.expiring() || space.spareBytes() < 0))
                .toList();
        List<TableUsage> chosen = new ArrayList<>();
        long left = garbage;
        for (TableUsage table : candidates) {
            // Once a job is due it takes all good tables, so that it writes large tables and long runs.
            if (left > allowed || table.garbageShare() >= (garbage > allowed ? WORTH_JOINING : NEARLY_DEAD)) {
                chosen.add(table);
                left -= table.garbageBytes();
            }
        }
        boolean urgent = garbage > byDisk || garbage > 2 * byLive;
        List<TableUsage> sources = fit(chosen, space);
        return new Job(urgent ? limitBatches(sources, URGENT_JOB_BATCHES) : sources, urgent);
    }

    private static long allowedByDisk(long garbage, Space space) {
        return Math.max(0, space.spareBytes() / PARTS_OF_SPARE + garbage / PARTS_OF_SPARE);
    }

    /** Returns the garbage as a share of what the size of the disk allows. */
    static double usedAllowance(long garbage, Space space) {
        return (double) garbage / (double) Math.max(1, allowedByDisk(garbage, space));
    }

    /**
     * Shortens a job with uncached tables of the journal. The copier reads them once for each time that it fills its
     * buffer, and new tables leave the cache meanwhile.
     */
    Job forUncached(Job job, long bufferBytes) {
        long live = 0;
        long read = 0;
        int taken = 0;
        for (TableUsage table : job.sources()) {
            live += table.liveBytes();
            read += Math.min(table.table().bytes(), READ_PER_LIVE_BYTE * table.liveBytes());
            if (taken > 0 && (live > bufferBytes || read > UNCACHED_JOB_TABLES * tableBytes)) {
                break;
            }
            taken++;
        }
        return new Job(job.sources().subList(0, taken), job.urgent());
    }

    /** A job frees its sources only at its end, and reads each batch of a journal table separately. */
    private static List<TableUsage> limitBatches(List<TableUsage> tables, long maxBatches) {
        long batches = 0;
        int taken = 0;
        while (taken < tables.size() && batches < maxBatches) {
            batches += journalBatches(tables.get(taken++));
        }
        return tables.subList(0, taken);
    }

    private static long journalBatches(TableUsage usage) {
        DataTable table = usage.table();
        return table.hasRuns() ? 0 : table.last() - table.first() + 1;
    }

    /** Takes as many of the tables as there is room for, in their order. */
    Job toCopy(List<TableUsage> tables, Space space) {
        return new Job(fit(tables, space), false);
    }

    /** Merges small tables of similar size, so that a batch is copied a logarithmic number of times. */
    Job toMerge(List<TableUsage> tables, Space space) {
        Map<Integer, List<TableUsage>> bySize = tables.stream()
                .filter(this::isSmall)
                .collect(Collectors.groupingBy(
                        table -> Long.numberOfLeadingZeros(table.table().bytes()) / BITS_OF_SIZE_CLASS));
        return bySize.values().stream()
                .map(similar -> toCopy(similar, space))
                .filter(job -> job.sources().size() >= MERGED_TABLES)
                .findFirst()
                .orElse(Job.NONE);
    }

    boolean isSmall(TableUsage table) {
        return table.table().bytes() < tableBytes / (hasShortRuns(table) ? 2 : SMALL_TABLES_IN_ONE)
                && !table.expiring();
    }

    /**
     * Sorts tables in which a reader of one log finds small pieces only. Runs are longer the more tables a job has.
     *
     * @param idle whether so little is written that waiting for more tables would take long
     * @param hasQuietLogs tables that are worth sorting only then, because they mostly have large batches
     */
    Job toSort(List<TableUsage> tables, Space space, boolean idle, Predicate<TableUsage> hasQuietLogs) {
        if (space.spareBytes() < JOBS_IN_SPARE * tableBytes) {
            return Job.NONE;
        }
        List<TableUsage> scattered = tables.stream()
                .filter(table -> isSortedWhole(table)
                        || (idle && table.longLived() && !table.expiring() && hasQuietLogs.test(table)))
                .toList();
        long logs = scattered.stream().mapToLong(TableUsage::liveExtents).max().orElse(0);
        long enoughBatches = Math.max(tableBytes / TINY_BATCH_BYTES, logs * SORTED_BATCHES_PER_LOG);
        long batches =
                scattered.stream().mapToLong(CollectionPolicy::journalBatches).sum();
        if (scattered.size() >= JOB_TABLES || batches >= enoughBatches || (idle && !scattered.isEmpty())) {
            return toCopy(limitBatches(scattered, enoughBatches), space);
        }
        Job again = toCopy(tables.stream().filter(this::isSortedAgain).toList(), space);
        return again.liveBytes() >= 2 * WELL_SORTED_TABLES * tableBytes ? again : Job.NONE;
    }

    boolean isSortedAgain(TableUsage table) {
        return isMixed(table) && hasShortRuns(table);
    }

    static boolean isSortedWhole(TableUsage table) {
        return isMixed(table) && hasSmallBatches(table);
    }

    private static boolean isMixed(TableUsage table) {
        return table.longLived()
                && !table.expiring()
                && (table.liveExtents() >= SCATTERED_LOGS || hasMuchFraming(table));
    }

    private static boolean hasMuchFraming(TableUsage usage) {
        return !usage.table().hasRuns()
                && (double) usage.header().listedBytes()
                        < (1 - MAX_FRAMING) * (double) usage.table().bytes();
    }

    private static boolean hasSmallBatches(TableUsage usage) {
        DataTable table = usage.table();
        return !table.hasRuns() && table.bytes() / (table.last() - table.first() + 1) < SMALL_BATCH_BYTES;
    }

    /** The output of a large job never qualifies, so sorting ends however many logs there are. */
    private boolean hasShortRuns(TableUsage usage) {
        return usage.table().hasRuns()
                && usage.header().sortedBytes() < WELL_SORTED_TABLES * tableBytes
                && usage.liveBytes() / usage.liveExtents() < tableBytes / SHORT_RUNS_IN_TABLE;
    }

    /** Copies are on the disk twice until their job ends. Only the first table of a job may use the reserve. */
    private List<TableUsage> fit(List<TableUsage> tables, Space space) {
        long maxBytes = Math.min(JOB_TABLES * tableBytes, Math.max(tableBytes / 2, space.spareBytes() / JOBS_IN_SPARE));
        List<TableUsage> taken = new ArrayList<>();
        long bytes = 0;
        for (TableUsage table : tables) {
            long total = bytes + table.liveBytes();
            if (taken.size() == TableFiles.MAX_OPEN || (!taken.isEmpty() && total > maxBytes)) {
                break;
            }
            // The index rows of small batches take up to half as much again, in the journal and in their flush.
            if (total + total / 2 + tableBytes / SMALL_TABLES_IN_ONE <= space.usableBytes()) {
                taken.add(table);
                bytes = total;
            }
        }
        return limitBatches(taken, JOB_BATCHES);
    }

    private static long live(List<TableUsage> tables) {
        return tables.stream().mapToLong(TableUsage::liveBytes).sum();
    }
}
