package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.journal.DirectWrites;
import io.thalweg.broker.storage.journal.Frame;
import io.thalweg.broker.storage.journal.Journal;
import io.thalweg.broker.storage.journal.JournalReplay;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of a database: replayed when that is opened, begun anew when it is used, and on a thread of its own freed
 * from what the database has flushed. {@link #append} is for one thread at a time, the rest for any.
 */
final class DatabaseJournal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseJournal.class);

    /**
     * Between two mebibytes of a spare file: about 16 MiB/s, enough for a moderate load and little beside a heavy one.
     */
    private static final long SPARE_PAUSE_MILLIS = 60;

    /** With a pause that grows by a millisecond each time, these take 45 seconds. */
    private static final int MAX_FLUSH_ATTEMPTS = 300;

    private final Path folder;
    private final RocksFiles files;
    private final StorageSettings settings;
    private final DirectWrites direct;
    private final Faults faults;
    private final ReadOptions flushedOnly = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER);
    private final ReadOptions newest = new ReadOptions();
    private final FlushOptions later = new FlushOptions().setWaitForFlush(false);
    private final TableIngester tables;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final ScheduledThreadPoolExecutor tidying;
    private volatile @Nullable Journal journal;

    /** Whether the tables say that there is a journal. */
    private boolean marked;

    /**
     * These two are of the tidying thread: the last write that a flush was asked for, and whether a spare file is made.
     */
    private long askedUpTo;

    private boolean makingSpare;

    DatabaseJournal(
            Path directory,
            RocksFiles files,
            TableIngester tables,
            StorageSettings settings,
            DirectWrites direct,
            Faults faults) {
        this.direct = direct;
        folder = folderIn(directory);
        this.files = files;
        this.tables = tables;
        this.settings = settings;
        this.faults = faults;
        tidying = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "thalweg-journal");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        tidying.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    static Path folderIn(Path directory) {
        return directory.resolve("journal");
    }

    /**
     * Brings what the journal holds into the database, durably, up to the first damage if there is any. The journal
     * stays as it is, and with it the damage, until {@link #begin}.
     *
     * @throws StorageFault if one of them cannot be read or written
     */
    JournalReplay.Outcome replay(WriteOptions unlogged) {
        try (FlushOptions now = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            JournalReplay.Held held = new JournalReplay.Held(
                    AppliedSequence.read(files.rocks(), files.state(), newest), files.lastPosition());
            try (RowReplay rows = new RowReplay(files.rocks(), files.handles(), unlogged, held)) {
                JournalReplay.Outcome outcome = JournalReplay.replay(folder, held, rows);
                marked = held.applied() != JournalReplay.NO_JOURNAL || rows.hasWritten();
                if (rows.hasWritten()) {
                    files.rocks().flush(now, files.handles());
                }
                faults.failIfFaulty();
                return outcome;
            }
        } catch (IOException e) {
            throw Faults.of("cannot read the journal in " + folder, e);
        } catch (RocksDBException e) {
            throw Faults.of("cannot store the contents of the journal in " + folder, e);
        }
    }

    /**
     * Begins the journal behind the last write that the database holds, and removes the one before. The tables of a new
     * database say from then on that it has one, so that it is missed if it gets lost before the first flush.
     *
     * @param last sequence of that write
     * @param position of the first batch to come
     */
    void begin(long last, long position, WriteOptions unlogged) {
        if (journal != null) {
            throw new IllegalStateException("the journal has begun already");
        }
        try {
            DurableFiles.createFolders(folder);
            tables.begin();
            journal = Journal.begin(folder, last + 1, position, settings.journalSegmentBytes(), direct, this::wake);
            if (!marked) {
                mark(last, unlogged);
            }
        } catch (IOException | RocksDBException e) {
            throw faults.fail("cannot create a journal in " + folder, e);
        }
    }

    private void mark(long last, WriteOptions unlogged) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch();
                FlushOptions now = new FlushOptions().setWaitForFlush(true)) {
            new AppliedSequence().set(batch, files.state(), last);
            files.rocks().write(unlogged, batch);
            files.rocks().flush(now, files.handles());
        }
    }

    /** Appends the rows of a write and gives its sequence. */
    long append(Frame rows) throws IOException {
        return begun().append(rows);
    }

    /** {@link Journal#nextPlace}; 0 before the journal has begun. */
    long nextPlace() {
        Journal begun = journal;
        return begun == null ? 0 : begun.nextPlace();
    }

    /** Makes what was appended durable, if there is a journal already. */
    void sync() throws IOException {
        Journal begun = journal;
        if (begun != null) {
            begun.sync();
        }
    }

    /**
     * What RocksDB is about to store of a write is of no use without the batches of the same write, which are in the
     * journal alone: that is made durable first.
     */
    void syncBeforeFlush() {
        try {
            if (journal == null) {
                Journal.force(folder);
            } else {
                sync();
            }
        } catch (IOException e) {
            faults.fail("sync of the journal before a flush failed", e);
        }
    }

    /** {@link Journal#rollBeforeNextFrame}. */
    void rollBeforeNextFrame() {
        begun().rollBeforeNextFrame();
    }

    /** Returns when the rows of all earlier writes are in tables, where no damage to the journal can undo them. */
    void flushRows() throws RocksDBException {
        long written = AppliedSequence.read(files.rocks(), files.state(), newest);
        try (FlushOptions now = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            for (int attempt = 0; flushed() < written; attempt++) {
                if (attempt == MAX_FLUSH_ATTEMPTS) {
                    throw new RocksDBException("the flush ended before write " + written);
                }
                // Beside another flush, the call can return before reads see the new tables.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(attempt));
                files.rocks().flush(now, files.handles());
            }
        }
    }

    /** Returns when the full files are ingested and those with flushed rows are removed, or the store has failed. */
    void awaitTidy() {
        CompletableFuture.runAsync(this::tidy, tidying).join();
    }

    /** {@link Journal#syncReleases}. */
    void syncReleases() throws IOException {
        begun().syncReleases();
    }

    /** {@link Journal#durableSequence}. */
    long durableSequence() {
        return begun().durableSequence();
    }

    /** {@link Journal#read}. */
    int read(long position, ByteBuffer target) throws IOException {
        Journal begun = journal;
        return begun == null ? Journal.TAKEN : begun.read(position, target);
    }

    /** {@link Journal#rangeOf}. */
    @Nullable
    FileRange rangeOf(long position) {
        Journal begun = journal;
        return begun == null ? null : begun.rangeOf(position);
    }

    private Journal begun() {
        return Objects.requireNonNull(journal, "the store is written to before it is recovered");
    }

    /** Something was flushed, or a file is full: looks soon what can go. Never blocks. */
    void wake() {
        if (journal != null && woken.compareAndSet(false, true)) {
            tidying.execute(this::tidy);
        }
    }

    private void tidy() {
        woken.set(false);
        try {
            begun().ingestFullFiles(tables::ingest);
            long flushed = flushed();
            begun().release(flushed);
            if (begun().bytes() > settings.maxJournalBytes() && flushed >= askedUpTo) {
                askForFlush();
            }
            if (!makingSpare && begun().wantsSpare()) {
                makeSpare();
            }
        } catch (IOException | RocksDBException | RuntimeException e) {
            faults.fail("sync or removal of obsolete journal files failed", e);
        } catch (Error e) {
            // The executor would keep it to itself.
            faults.fail("journal maintenance failed", new IllegalStateException(e));
            throw e;
        }
    }

    /** Without a spare file the journal goes on in one that grows: what fails here is told and does no harm. */
    private void makeSpare() {
        makingSpare = false;
        try {
            begun().makeSpare();
        } catch (IOException | RuntimeException e) {
            LOG.info("could not preallocate a journal file in {}: {}", folder, e.getMessage());
            return;
        }
        if (begun().wantsSpare()) {
            makingSpare = true;
            tidying.schedule(this::makeSpare, SPARE_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /**
     * All families, or RocksDB flushes what it is told only. One at a time: many small buffers would hold up the
     * writer. What is in the journal is not yet in a buffer, and such a write would be waited for in vain.
     */
    private void askForFlush() throws RocksDBException {
        long upTo = AppliedSequence.read(files.rocks(), files.state(), newest);
        try {
            files.rocks().flush(later, files.handles());
            askedUpTo = upTo;
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status == null || status.getCode() != Status.Code.TryAgain) {
                throw e;
            }
            // The writer waits for flushes that are under way. The next of them to end looks again.
        }
    }

    /** Sequence of the last write that the tables of the database hold, as all before it. */
    private long flushed() throws RocksDBException {
        return AppliedSequence.read(files.rocks(), files.state(), flushedOnly);
    }

    /** Ends the thread, then closes the files. Nothing is synced. */
    @Override
    public void close() throws IOException {
        tidying.shutdown();
        boolean interrupted = false;
        while (!tidying.isTerminated()) {
            try {
                tidying.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        flushedOnly.close();
        newest.close();
        later.close();
        Journal begun = journal;
        if (begun != null) {
            begun.close();
        }
    }
}
