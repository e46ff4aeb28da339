package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.journal.DirectWrites;
import io.thalweg.broker.storage.journal.Journal;
import io.thalweg.broker.storage.journal.JournalReplay;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BackgroundErrorReason;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ExternalFileIngestionInfo;
import org.rocksdb.FlushJobInfo;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The open RocksDB instance with its column families and its journal, which every write goes through. The first failure
 * of any kind is final: it is told to the listener once and thrown from every later call. Thread-safe, but for
 * {@link #write}, which is for one thread at a time.
 */
final class Database implements AutoCloseable {
    static {
        NativeLibrary.load();
    }

    private final Path directory;
    private final Faults faults;
    private final RocksFiles files;
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final DatabaseJournal journal;
    private final PendingRows pending;
    private final TableIngester ingester;
    private final JournalReplay.Outcome replayed;
    private long nextPosition;

    /**
     * Opens or creates the database and replays the journal. If that was damaged, {@link #journalDamage} says so, and
     * the database holds all writes up to the damage. Before the first write comes {@link #begin}.
     */
    Database(Path directory, StorageSettings settings, DirectWrites direct, Consumer<StorageFault> onFault) {
        this.directory = directory;
        faults = new Faults(onFault);
        RunTableWriter.removeLeftover(directory);
        RocksEvents events = new RocksEvents();
        files = RocksFiles.open(directory, settings, events);
        pending = new PendingRows(files, unlogged, settings);
        ingester = new TableIngester(files, DatabaseJournal.folderIn(directory));
        journal = new DatabaseJournal(directory, files, ingester, settings, direct, faults);
        events.beforeFlush = journal::syncBeforeFlush;
        events.flushed = journal::wake;
        events.ingested = ingester::onIngested;
        try {
            replayed = journal.replay(unlogged);
            files.families().listAfterReplay();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** What the disk still takes; 0 if it does not say. */
    long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    /** Begins a new journal; the replayed one is gone then, damage and all. */
    void begin() {
        nextPosition = Math.max(counters().nextPosition(), files.lastPosition() + 1);
        journal.begin(replayed.last(), nextPosition, unlogged);
        faults.announceFromNowOn();
    }

    /** The write sequence that was reached, and the position of the first batch to come. */
    StateRows.Counters counters() {
        try {
            byte[] row = rocks().get(state(), StateRows.countersKey());
            StateRows.Counters stored = row == null ? new StateRows.Counters(0, 0) : StateRows.Counters.decode(row);
            return new StateRows.Counters(stored.sequence(), Math.max(stored.nextPosition(), nextPosition));
        } catch (RocksDBException e) {
            throw fail("reading the counters", e);
        }
    }

    /** Returns RocksDB with the rows of all earlier writes. Call it again for each read of rows. */
    RocksDB rocks() {
        applyPendingRows();
        return files.rocks();
    }

    private void applyPendingRows() {
        try {
            pending.apply();
        } catch (RocksDBException e) {
            throw fail("write failed", e);
        }
    }

    ColumnFamilyHandle handle(Family family) {
        return files.handle(family);
    }

    ColumnFamilyHandle index() {
        return files.handle(Family.INDEX);
    }

    ColumnFamilyHandle data() {
        return files.handle(Family.DATA);
    }

    ColumnFamilyHandle state() {
        return files.handle(Family.STATE);
    }

    /** What was wrong with the journal when the database was opened, or null. */
    @Nullable
    String journalDamage() {
        return replayed.damage();
    }

    /** {@link Journal#read}. */
    int readFromJournal(long position, ByteBuffer target) throws IOException {
        return journal.read(position, target);
    }

    /** {@link Journal#rangeOf}. */
    @Nullable
    FileRange rangeInJournal(long position) {
        return journal.rangeOf(position);
    }

    /** {@link TableIngester#ingest}. */
    void ingest(Path table, long first, long last) throws RocksDBException {
        ingester.ingest(table, first, last);
    }

    /** Returns the tables of batches, without asking RocksDB. */
    TableList tables() {
        return files.families().tables();
    }

    TableFamilies families() {
        return files.families();
    }

    /** Returns the directory of the database. */
    Path directory() {
        return directory;
    }

    /** Returns where the next frame begins in the open journal file. */
    long nextFramePlace() {
        return journal.nextPlace();
    }

    void write(Rows rows) {
        failIfFaulty();
        try {
            pending.add(rows, journal.append(rows.frame()));
        } catch (IOException | RocksDBException e) {
            throw fail("write failed", e);
        }
    }

    void sync() {
        failIfFaulty();
        try {
            journal.sync();
        } catch (IOException e) {
            throw fail("sync of the journal failed", e);
        }
        failOnBackgroundError();
        failIfFaulty();
    }

    /** Writes rows into a new journal file, so that all earlier batches are in full files. */
    void writeToNewFile(Rows rows) {
        journal.rollBeforeNextFrame();
        write(rows);
    }

    /** Returns when the batches of all full journal files are in tables, which a start does not replay. */
    void ingestFullFiles() {
        journal.awaitTidy();
        failIfFaulty();
    }

    /** Returns when the rows of all earlier writes are in tables, and the journal has released what it can. */
    void flushRows() {
        applyPendingRows();
        ingestFullFiles();
        try {
            journal.flushRows();
        } catch (RocksDBException e) {
            throw fail("a flush failed", e);
        }
        ingestFullFiles();
    }

    /**
     * Flushes the rows, so that damage to the journal cannot restore index rows that point into a deleted table. A disk
     * without room for the flush must still get its space back, so there the caller's sync of the journal has to do.
     *
     * @return whether the rows were flushed
     */
    boolean prepareToDeleteTables() {
        applyPendingRows();
        boolean hasRoom = freeBytes() > writeBufferBytes();
        if (hasRoom) {
            flushRows();
        }
        try {
            // A replay begins after the newest table. Once that is deleted, it would begin in a file that came back.
            journal.syncReleases();
        } catch (IOException e) {
            throw fail("sync of the journal's directory failed", e);
        }
        return hasRoom;
    }

    /** Returns the sequence of the last journal frame that a power loss cannot take. */
    long durableFrame() {
        return journal.durableSequence();
    }

    /**
     * RocksDB's Java library does not tell its listener of flushes that failed without a write-ahead log: it knows no
     * reason for that. A write fails by itself then, and says why.
     */
    private void failOnBackgroundError() {
        try {
            if (files.rocks().getLongProperty("rocksdb.background-errors") > 0) {
                try (WriteBatch nothing = new WriteBatch()) {
                    files.rocks().write(unlogged, nothing);
                }
                throw new RocksDBException("the reason is in its log");
            }
        } catch (RocksDBException e) {
            throw fail("a flush or compaction failed", e);
        }
    }

    /** Bytes of the block cache and of all write buffers. */
    long memoryBytes() {
        try {
            return files.rocks().getLongProperty(data(), "rocksdb.block-cache-usage") + writeBufferBytes();
        } catch (RocksDBException e) {
            throw new IllegalStateException("RocksDB does not tell the size of its cache", e);
        }
    }

    /** More than a flush writes, because tables store rows more compactly than buffers do. */
    long writeBufferBytes() {
        try {
            return files.rocks().getAggregatedLongProperty("rocksdb.size-all-mem-tables");
        } catch (RocksDBException e) {
            throw new IllegalStateException("RocksDB does not report the size of its write buffers", e);
        }
    }

    void failIfFaulty() {
        faults.failIfFaulty();
    }

    /** Remembers and announces the fault, and returns it to be thrown. */
    StorageFault fail(String what, Exception cause) {
        return faults.fail(what, cause);
    }

    static boolean isCorruption(RocksDBException e) {
        return Faults.isCorruption(e);
    }

    /** Closes without a sync. What was written is in the journal. */
    @Override
    public void close() {
        try {
            journal.close();
        } catch (IOException e) {
            throw fail("closing the journal", e);
        } finally {
            ingester.close();
            pending.close();
            unlogged.close();
            Natives.closeInReverse(files.natives());
        }
    }

    static boolean isIn(Path directory) {
        return RocksFiles.areIn(directory);
    }

    /** Hears of failed compactions, which no call reports, and of flushes and ingestions. */
    private final class RocksEvents extends AbstractEventListener {
        private volatile Runnable beforeFlush = () -> {};
        private volatile Runnable flushed = () -> {};
        private volatile Consumer<String> ingested = path -> {};

        RocksEvents() {
            super(
                    EnabledEventCallback.ON_BACKGROUND_ERROR,
                    EnabledEventCallback.ON_EXTERNAL_FILE_INGESTED,
                    EnabledEventCallback.ON_FLUSH_BEGIN,
                    EnabledEventCallback.ON_FLUSH_COMPLETED);
        }

        @Override
        public void onFlushBegin(RocksDB rocks, FlushJobInfo flush) {
            beforeFlush.run();
        }

        @Override
        public void onExternalFileIngested(RocksDB rocks, ExternalFileIngestionInfo file) {
            ingested.accept(file.getInternalFilePath());
        }

        @Override
        public void onBackgroundError(BackgroundErrorReason reason, Status error) {
            fail("background " + reason, new RocksDBException(error));
        }

        @Override
        public void onFlushCompleted(RocksDB rocks, FlushJobInfo flush) {
            flushed.run();
        }
    }
}
