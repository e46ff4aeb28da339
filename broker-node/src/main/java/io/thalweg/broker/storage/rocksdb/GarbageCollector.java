package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.StorageUsage;
import io.thalweg.broker.storage.cache.DiskReads;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Runs the passes of garbage collection: deletes dead tables, copies the live batches out of others, and scrubs. The
 * parts are described in docs/design/storage.md#garbage-collection. For one thread at a time, except {@link #stop} and
 * {@link #usage}.
 *
 * <p>No pass or job visits all tables. {@link TableCatalog} counts the tables that may have changed, and jobs choose
 * from {@link Candidates}.
 */
final class GarbageCollector implements AutoCloseable {
    /** Batches are separated whenever so many tables have been written. */
    private static final int SEPARATED_TABLES = 2;

    /** Each search costs index lookups for every log, so the interval grows up to this while nothing is found. */
    private static final int MAX_SEPARATED_TABLES = 6;

    /** Of the early sort, in a row. A job that reads its tables back takes only some of the candidates. */
    private static final int EARLY_JOBS = 4;

    /** Separating the batches of the newest tables precedes all other jobs. */
    private static final int NEW_TABLES = 8;

    /** Spreads the separation of older tables, as after an upgrade, over time: 1 TB takes about eight hours. */
    private static final int OLD_JOBS_PER_PASS = 4;

    /** Listing new tables walks all logs, and may take one of so many parts of the time between passes. */
    private static final int PARTS_OF_LISTING = 10;

    /** A store that becomes idle ends a journal file with this part of a table, so that its batches are sorted too. */
    private static final int ENDED_PART_OF_TABLE = 8;

    /** A store that was written less than this part of a table between two passes counts as idle. */
    private static final int IDLE_PART_OF_TABLE = 64;

    private static final int FORCED_TABLES = 4;

    /** A copy of small batches can take minutes, so it stops at this interval to delete dead tables. */
    static final long REVIEW_MILLIS = 5_000;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final CollectorSettings settings;
    private final Surroundings surroundings;
    private final DataReader data;
    private final Lifetimes lifetimes;
    private final TableCatalog catalog;
    private final CollectionPolicy policy;
    private final Candidates candidates;
    private final RunTableWriter output;
    private final TableRemover remover;
    private final Erasure erasure;
    private final Separation separation;
    private final SpareBandwidth bandwidth;
    private final EarlySort earlySort;
    private final Scrubber scrubber;
    private final TimeMarkFiller timeMarks;

    private long appendedAtPass;
    private long appendedAtListing;
    private long listedMillis;
    private long listingMillis;
    private int separatedTables = SEPARATED_TABLES;
    private int oldJobsLeft;
    private boolean idle = true;
    private long reviewedMillis;
    private long diedAtRoll = Long.MIN_VALUE;
    private long positionAtRoll;
    private long deletedBytes;
    private long copiedBytes;
    private long reclaimedBytes;
    private volatile StorageUsage usage = StorageUsage.NONE;
    private volatile boolean storesScrubPosition;
    private volatile boolean stopped;

    /**
     * What the collector needs of the store.
     *
     * @param tableBytes the size of a full table
     * @param bufferBytes the heap in which batches are sorted
     * @param sync makes durable what was written
     * @param freeBytes of the disk
     * @param closeFiles closes the tables that readers have open
     */
    record Surroundings(
            long tableBytes,
            int bufferBytes,
            DiskReads disk,
            Runnable sync,
            LongSupplier freeBytes,
            Runnable closeFiles) {}

    GarbageCollector(
            Database database,
            Heads heads,
            SerialWriter writer,
            CollectorSettings settings,
            Surroundings surroundings) {
        this.database = database;
        this.heads = heads;
        this.writer = writer;
        this.settings = settings;
        this.surroundings = surroundings;
        data = new DataReader(database, surroundings.disk());
        lifetimes = new Lifetimes(database, heads);
        catalog = new TableCatalog(database, heads, writer, lifetimes, () -> space().usableBytes());
        policy = new CollectionPolicy(surroundings.tableBytes());
        candidates = new Candidates(catalog.index(), policy);
        output = new RunTableWriter(database, writer);
        remover = new TableRemover(database, surroundings.sync());
        erasure = new Erasure(database, writer, settings.eraseAfter());
        separation = new Separation(database, heads, catalog, lifetimes, surroundings);
        bandwidth = new SpareBandwidth(surroundings.tableBytes());
        earlySort = new EarlySort(database, catalog, lifetimes, data.loader(), surroundings.tableBytes());
        scrubber = new Scrubber(database, heads, writer, data, catalog, surroundings.tableBytes());
        timeMarks = new TimeMarkFiller(database, heads, writer);
    }

    /** Called once, after recovery and before the first write. */
    void begin() {
        catalog.begin();
        erasure.begin();
        positionAtRoll = writer.nextPosition();
    }

    /** From now on, the scrubber's position survives a restart. Needs directory format 6. From any thread. */
    void storeScrubPosition() {
        storesScrubPosition = true;
    }

    /** A pass that is under way ends soon. */
    void stop() {
        stopped = true;
    }

    StorageUsage usage() {
        return usage.withLiveBytes(heads.sizeBytes());
    }

    /** Runs one pass, and returns the batches that failed their checks. */
    Collection<LogDamage> run(ReclaimControl control) {
        return run(control, pass -> {
            collect(pass);
            BooleanSupplier hurry = diskIsFilling();
            pass.hurryWhile(hurry);
            catchUp(pass, hurry);
            timeMarks.fill(pass);
            if (settings.scrubs() && catalog.isLoaded()) {
                scrubber.scrub(pass, storesScrubPosition && space().spareBytes() >= 0, () -> {
                    separateIfDue(pass);
                    pass.hurryWhile(hurry);
                    return !isReviewDue(pass) || review(CollectionPolicy.Job.NONE, pass, hurry);
                });
            }
        });
    }

    /** Uses the rest of the pass for the catalog's backlog. Deletions and an urgent job follow each slice. */
    private void catchUp(Pass pass, BooleanSupplier hurry) {
        boolean more = true;
        while (more && (catalog.hasBacklog() || (catalog.isInRound() && needsCounts())) && pass.hasTimeLeft()) {
            separateIfDue(pass);
            more = review(CollectionPolicy.Job.NONE, pass, hurry) || runNextJob(pass);
            pass.hurryWhile(hurry);
        }
    }

    /** Runs only the {@link Separation} and the {@link EarlySort} of new tables, if it is due. */
    Collection<LogDamage> separate(ReclaimControl control) {
        bandwidth.observe(writer.appendedBytes(), control.nowMillis());
        return isSeparationDue(control.nowMillis()) ? run(control, this::separateIfDue) : List.of();
    }

    private Collection<LogDamage> run(ReclaimControl control, Consumer<Pass> work) {
        Pass pass = new Pass(control, () -> stopped, writer::sequence);
        lifetimes.useSettingsOf(control);
        reviewedMillis = pass.nowMillis();
        try {
            work.accept(pass);
        } catch (Pass.Ended ended) {
            return List.of();
        } finally {
            publishUsage(pass);
        }
        return pass.suspects();
    }

    private void collect(Pass pass) {
        long nowMillis = pass.nowMillis();
        boolean wasIdle = idle;
        idle = writer.appendedBytes() - appendedAtPass < surroundings.tableBytes() / IDLE_PART_OF_TABLE;
        appendedAtPass = writer.appendedBytes();
        boolean sweeps = erasure.isDue(nowMillis);
        boolean quieted =
                idle && !wasIdle && database.nextFramePlace() > surroundings.tableBytes() / ENDED_PART_OF_TABLE;
        if (settings.forced() || quieted || (sweeps && catalog.diedBytes() != diedAtRoll)) {
            endJournalFile();
        }
        database.ingestFullFiles();
        lifetimes.observe();
        catalog.refresh(pass);
        removeDead(pass);
        reviewedMillis = pass.nowMillis();
        pass.hurryWhile(diskIsFilling());
        if (sweeps) {
            erasure.beginSweep(nowMillis);
            catalog.demandExactCounts();
        }
        countSlice(pass, space().spareBytes() < 0);
        removeDead(pass);
        oldJobsLeft = OLD_JOBS_PER_PASS;
        boolean more = true;
        if (settings.forced()) {
            more = copy(forcedJob(), pass) && pass.hasTimeLeft();
        }
        while (more) {
            separateIfDue(pass);
            more = runNextJob(pass) && pass.hasTimeLeft();
        }
        sortEarly(idle, pass);
    }

    private void countSlice(Pass pass, boolean diskIsFull) {
        catalog.countSlice(pass, diskIsFull || needsCounts());
        if (erasure.isCounting() && catalog.hasExactCounts()) {
            erasure.counted(catalog.usages().values());
        }
    }

    /** No job can free garbage that has not been counted, so that may take only half as much as is still free. */
    private boolean needsCounts() {
        long uncountedGarbage = catalog.index().liveBytes() - heads.sizeBytes();
        return uncountedGarbage > Math.max(0, space().spareBytes() / 2);
    }

    private boolean isSeparationDue(long nowMillis) {
        return writer.appendedBytes() - appendedAtListing >= separatedTables * surroundings.tableBytes()
                && Math.abs(nowMillis - listedMillis) >= PARTS_OF_LISTING * listingMillis;
    }

    private void separateIfDue(Pass pass) {
        if (!isSeparationDue(pass.nowMillis())) {
            return;
        }
        appendedAtListing = writer.appendedBytes();
        listedMillis = pass.nowMillis();
        pass.hurryWhile(() -> true);
        catalog.refresh(pass);
        listingMillis = Math.min(REVIEW_MILLIS, pass.nowMillis() - listedMillis);
        separatedTables = Math.min(MAX_SEPARATED_TABLES, separatedTables + 1);
        boolean more = true;
        for (int job = 0; job < NEW_TABLES && more; job++) {
            more = separate(NEW_TABLES, pass);
        }
        sortEarly(false, pass);
    }

    private void sortEarly(boolean writesPause, Pass pass) {
        BooleanSupplier spare =
                () -> settings.sortsEarly() && bandwidth.isLeft(writer.appendedBytes(), pass.nowMillis());
        BooleanSupplier mayRead = () -> bandwidth.isLeftForReads(pass.nowMillis());
        for (int jobs = 0; jobs < EARLY_JOBS && spare.getAsBoolean() && (jobs == 0 || pass.hasTimeLeft()); jobs++) {
            CollectionPolicy.Job job = earlySort.next(space(), writesPause, mayRead.getAsBoolean());
            if (job.sources().isEmpty()) {
                return;
            }
            pass.hurryWhile(diskIsFilling());
            BooleanSupplier cached = () -> earlySort.load(job, mayRead.getAsBoolean(), pass);
            BooleanSupplier worthwhile =
                    () -> spare.getAsBoolean() && space().spareBytes() > job.liveBytes() && cached.getAsBoolean();
            if (!cached.getAsBoolean() || !copy(job, pieces(job), worthwhile, pass) || spare.getAsBoolean()) {
                earlySort.forget(job);
            }
        }
    }

    /** Returns whether it has copied something. */
    private boolean separate(int newestTables, Pass pass) {
        Separation.Choice choice = separation.next(newestTables, space(), pass);
        CollectionPolicy.Job job = choice.job();
        if (job.sources().isEmpty()) {
            return false;
        }
        separatedTables = SEPARATED_TABLES;
        boolean copied = copy(
                new CollectionPolicy.Job(job.sources(), job.urgent() && newestTables == NEW_TABLES),
                choice.pieces(),
                () -> true,
                pass);
        if (!copied) {
            separation.forget(job);
        }
        return copied;
    }

    /** Makes a table of the open journal file, if that has a batch. */
    private void endJournalFile() {
        diedAtRoll = catalog.diedBytes();
        long position = writer.nextPosition();
        if (position > positionAtRoll) {
            positionAtRoll = position;
            writer.rollJournal();
        }
    }

    private CollectionPolicy.Space space() {
        long free = surroundings.freeBytes().getAsLong();
        return new CollectionPolicy.Space(free - settings.reserveBytes(), free - database.writeBufferBytes());
    }

    /** Returns a condition that holds once a quarter of the current free space above the reserve has been used. */
    private BooleanSupplier diskIsFilling() {
        long spareBytes = Math.max(0, space().spareBytes());
        long minFreeBytes = settings.reserveBytes() + spareBytes - spareBytes / 4;
        return () -> surroundings.freeBytes().getAsLong() < minFreeBytes;
    }

    private CollectionPolicy.Job toFreeSpace(Pass pass) {
        CollectionPolicy.Space space = space();
        return policy.toFreeSpace(
                candidates.forSpace(separation.awaitsExpiry(space, pass.nowMillis()), catalog.unreadBytes()), space);
    }

    /** Returns false if there is no job, or if it has failed. */
    private boolean runNextJob(Pass pass) {
        CollectionPolicy.Job job = toFreeSpace(pass);
        if (job.sources().isEmpty()) {
            job = policy.toCopy(candidates.firstOf(erasure.pending(catalog.usages(), pass.nowMillis())), space());
        }
        if (!job.sources().isEmpty()) {
            return copy(job, pass);
        }
        job = policy.toMerge(candidates.forMerging(), space());
        if (!job.sources().isEmpty()) {
            return copy(job, pieces(job), () -> true, pass);
        }
        pass.hurryWhile(diskIsFilling());
        return (oldJobsLeft-- > 0 && separate(Integer.MAX_VALUE, pass)) || copy(sortingJob(), pass);
    }

    private CollectionPolicy.Job sortingJob() {
        List<TableUsage> scattered = idle ? separation.scattered() : List.of();
        return policy.toSort(candidates.forSorting(scattered), space(), idle, separation::isScattered);
    }

    /** The oldest tables: those of the journal, and then in rotation those that earlier passes have written. */
    private CollectionPolicy.Job forcedJob() {
        List<TableUsage> oldest = candidates.firstOf(catalog.usages().values());
        return policy.toCopy(oldest.stream().limit(FORCED_TABLES).toList(), space());
    }

    /** Copies all tables of a job while they are cached, and otherwise the first ones. Returns false if it did not. */
    private boolean copy(CollectionPolicy.Job wanted, Pass pass) {
        CollectionPolicy.Job shorter = policy.forUncached(wanted, surroundings.bufferBytes());
        CollectionPolicy.Job job = isCheapToRead(wanted) ? wanted : shorter;
        return !job.sources().isEmpty()
                && copy(job, pieces(job), () -> job.equals(shorter) || isCheapToRead(job), pass);
    }

    private boolean isCheapToRead(CollectionPolicy.Job job) {
        return job.sources().stream()
                .map(TableUsage::table)
                .allMatch(table -> table.hasRuns() || data.loader().isCached(table));
    }

    private List<TableCopier.Piece> pieces(CollectionPolicy.Job job) {
        List<TableCopier.Piece> pieces = new ArrayList<>();
        for (TableUsage source : job.sources()) {
            for (Extent extent : catalog.extents(source)) {
                if (extent.liveBytes(heads.head(extent.log())) > 0) {
                    pieces.add(new TableCopier.Piece(source.table(), extent, lifetimes.of(extent.log())));
                }
            }
        }
        return pieces;
    }

    /**
     * Returns false if a file could not be written.
     *
     * @param worthwhile is asked at each review, and ends the job when it no longer holds
     */
    private boolean copy(
            CollectionPolicy.Job job, List<TableCopier.Piece> pieces, BooleanSupplier worthwhile, Pass pass) {
        long jobBytes = pieces.stream()
                .map(TableCopier.Piece::extent)
                .mapToLong(extent -> extent.liveBytes(heads.head(extent.log())))
                .sum();
        long minFreeBytes = settings.reserveBytes() + 2 * jobBytes;
        BooleanSupplier hurry = () -> job.urgent() || surroundings.freeBytes().getAsLong() < minFreeBytes;
        pass.hurryWhile(hurry);
        catalog.willCopyFrom(job.sources());
        TableCopier copier = new TableCopier(
                database,
                heads,
                data,
                output,
                bandwidth,
                pass,
                surroundings,
                () -> !isReviewDue(pass) || (review(job, pass, hurry) && worthwhile.getAsBoolean()));
        boolean completed;
        try {
            completed = copier.copy(pieces, jobBytes);
        } finally {
            catalog.copyEnded();
        }
        copiedBytes += copier.copiedBytes();
        catalog.refresh(pass);
        removeDead(pass);
        for (TableUsage source : job.sources()) {
            TableUsage left = catalog.usages().get(source.table().first());
            if (completed && left != null && copier.hasLeftDamageIn(left.table())) {
                candidates.markStuck(left);
            }
        }
        publishUsage(pass);
        return completed;
    }

    private boolean isReviewDue(Pass pass) {
        return Math.abs(pass.nowMillis() - reviewedMillis) >= REVIEW_MILLIS;
    }

    /** Deletes the tables that have died during a job. Returns false if the job must yield to an urgent one. */
    private boolean review(CollectionPolicy.Job job, Pass pass, BooleanSupplier hurry) {
        pass.hurryWhile(() -> true);
        database.ingestFullFiles();
        catalog.refresh(pass);
        removeDead(pass);
        pass.hurryWhile(hurry);
        countSlice(pass, false);
        pass.hurryWhile(() -> true);
        removeDead(pass);
        publishUsage(pass);
        pass.hurryWhile(hurry);
        reviewedMillis = pass.nowMillis();
        CollectionPolicy.Job next = toFreeSpace(pass);
        return job.urgent() || !next.urgent() || next.sources().isEmpty();
    }

    private void removeDead(Pass pass) {
        List<DataTable> dead = catalog.deadTables();
        if (!dead.isEmpty()) {
            remover.remove(dead, pass);
            surroundings.closeFiles().run();
            data.closeFiles();
            catalog.forgetDeleted();
            deletedBytes += dead.stream()
                    .filter(table -> !catalog.usages().containsKey(table.first()))
                    .mapToLong(DataTable::bytes)
                    .sum();
        }
        if (remover.finishRemovals()) {
            erasure.remaining(catalog.usages().keySet());
        }
    }

    private void publishUsage(Pass pass) {
        reclaimedBytes = Math.max(reclaimedBytes, deletedBytes - copiedBytes);
        usage = new StorageUsage(
                heads.sizeBytes(),
                catalog.index().garbageBytes(),
                reclaimedBytes,
                copiedBytes,
                scrubber.scrubbedBytes(),
                erasure.overdueMillis(pass.nowMillis()),
                erasure.confirmedMillis(pass.nowMillis()));
    }

    @Override
    public void close() {
        data.close();
    }
}
