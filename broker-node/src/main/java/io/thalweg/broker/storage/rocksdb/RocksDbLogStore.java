package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.log.StorageUsage;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.TableKey;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.KernelPageCache;
import io.thalweg.broker.storage.cache.PageCache;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.journal.DirectWrites;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The log store in RocksDB; docs/design/storage.md describes its rows and recovery. */
public final class RocksDbLogStore implements LogStore {

    /** Readers, writers and syncs share it; only close() takes it alone, so that nobody uses freed native memory. */
    private final ReadWriteLock life = new ReentrantReadWriteLock();

    private final Database database;
    private final Heads heads;
    private final ReadThreads threads;
    private final DiskReads disk;
    private final DataReader data;
    private final LogReader reader;
    private final SerialWriter writer;
    private final GarbageCollector collector;

    /** Of {@link StorageUsage#reclaimedBytes}, what {@link #reclaim} has returned. */
    private long reportedBytes;

    @GuardedBy("life")
    private boolean closed;

    RocksDbLogStore(Database database, StorageSettings settings) {
        this(
                database,
                settings,
                CollectorSettings.DEFAULTS,
                database::sync,
                database::freeBytes,
                () -> 0,
                new KernelPageCache());
    }

    /**
     * @param beforeRemoval makes what was written durable, before files are removed that it no longer needs
     * @param freeBytes of the disk
     * @param nanoClock times reads from the disk
     */
    RocksDbLogStore(
            Database database,
            StorageSettings settings,
            CollectorSettings collection,
            Runnable beforeRemoval,
            LongSupplier freeBytes,
            LongSupplier nanoClock,
            PageCache cache) {
        this.database = database;
        heads = new Heads(database);
        threads = new ReadThreads(settings.parallelReads());
        disk = new DiskReads(cache, threads.readers(), settings.parallelReads(), nanoClock);
        data = new DataReader(database, disk);
        writer = new SerialWriter(database, heads);
        Executor planners = task -> threads.planners().execute(() -> unlessClosed(task));
        reader = new LogReader(
                database,
                heads,
                data,
                writer,
                new Replays(data.loader(), disk, planners, nanoClock, settings.readAheadBytes()));
        GarbageCollector.Surroundings surroundings = new GarbageCollector.Surroundings(
                settings.journalSegmentBytes(),
                settings.copyBufferBytes(),
                disk,
                beforeRemoval,
                freeBytes,
                data::closeDeletedFiles);
        collector = new GarbageCollector(database, heads, writer, collection, surroundings);
    }

    /**
     * Opens the store in a directory, creating it if needed; {@link #recover} comes next. The directory is this
     * process's alone ({@link DataFolder} holds the lock).
     *
     * @param onFault told once, from any thread, when the store has failed for good; also when no call is running.
     *     It must not call the store: it stops the process
     * @throws StorageFault if the database cannot be opened
     */
    public static RocksDbLogStore open(Path directory, StorageSettings settings, Consumer<StorageFault> onFault) {
        return open(directory, settings, CollectorSettings.DEFAULTS, DirectWrites.disabled(), () -> 0, onFault);
    }

    /** As {@link #open(Path, StorageSettings, Consumer)}, with garbage collection settings, direct I/O and a clock. */
    public static RocksDbLogStore open(
            Path directory,
            StorageSettings settings,
            CollectorSettings collection,
            DirectWrites direct,
            LongSupplier nanoClock,
            Consumer<StorageFault> onFault) {
        Database database = new Database(directory, settings, direct, onFault);
        return new RocksDbLogStore(
                database, settings, collection, database::sync, database::freeBytes, nanoClock, new KernelPageCache());
    }

    /** Whether a directory holds a store, sound or not. */
    public static boolean isIn(Path directory) {
        return Database.isIn(directory);
    }

    /**
     * What was wrong with the journal of the last writes, if it was damaged: then every log of the broker may have lost
     * its end. To be remembered durably before {@link #recover}, which begins a new journal.
     */
    public Optional<String> journalDamage() {
        return Optional.ofNullable(database.journalDamage());
    }

    /**
     * Lets the store create {@linkplain TableFamilies further column families}.
     */
    public void useTableFamilies() {
        database.families().limitTo(TableFamilies.MAX_TABLES);
        collector.storeScrubPosition();
    }

    @Override
    public List<StoredLog> recover() {
        return whileOpen(() -> {
            database.begin();
            writer.load();
            List<StoredLog> logs = new LogRecovery(database, heads, data).recover();
            collector.begin();
            return logs;
        });
    }

    @Override
    public void write(LogChanges changes) {
        whileOpen(() -> {
            writer.write(changes);
            return changes;
        });
    }

    @Override
    public long writtenSequence() {
        return writer.sequence();
    }

    @Override
    public long sync() {
        return whileOpen(() -> {
            long written = writer.sequence();
            disk.sync(database::sync);
            return written;
        });
    }

    @Override
    public LogSlice read(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        return whileOpen(() -> reader.readAtOnce(log, fromOffset, endOffsetExclusive, maxBytes));
    }

    @Override
    public LogSlice read(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory) {
        return whileOpen(() -> reader.read(log, fromOffset, endOffsetExclusive, maxBytes, memory, false));
    }

    @Override
    public LogSlice readForClients(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory) {
        return whileOpen(() -> reader.read(log, fromOffset, endOffsetExclusive, maxBytes, memory, true));
    }

    @Override
    public @Nullable BatchFiles openFiles(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        return whileOpen(() -> Optional.ofNullable(reader.openFiles(log, fromOffset, endOffsetExclusive, maxBytes)))
                .orElse(null);
    }

    @Override
    public LogSlice readCached(
            LogId log,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            boolean forClients) {
        return whileOpen(() -> reader.readCached(log, fromOffset, endOffsetExclusive, maxBytes, memory, forClients));
    }

    @Override
    public void outline(LogId log, long fromOffset, long endOffsetExclusive, Predicate<BatchOutline> visitor) {
        whileOpen(() -> {
            reader.outline(log, fromOffset, endOffsetExclusive, visitor);
            return visitor;
        });
    }

    @Override
    public long bytesBelow(LogId log, long offset) {
        return whileOpen(() -> reader.bytesBelow(log, offset));
    }

    @Override
    public OptionalLong chainAt(LogId log, long offset) {
        return whileOpen(() -> reader.chainAt(log, offset));
    }

    @Override
    public long offsetForTime(LogId log, long timeMillis, long fromOffset, long endOffsetExclusive) {
        return whileOpen(() -> reader.offsetForTime(log, timeMillis, fromOffset, endOffsetExclusive));
    }

    @Override
    public long retentionStart(LogId log, RetentionLimits limits, long endOffsetExclusive) {
        return whileOpen(() -> reader.retentionStart(log, limits, endOffsetExclusive));
    }

    @Override
    public long knownTimeMillis() {
        return whileOpen(writer::notedTime);
    }

    @Override
    public void noteTime(long millis) {
        whileOpen(() -> {
            writer.noteTime(millis);
            return writer;
        });
    }

    @Override
    public DoubtedClock doubtedClock() {
        return whileOpen(writer::notedDoubt);
    }

    @Override
    public void noteDoubt(DoubtedClock clock) {
        whileOpen(() -> {
            writer.noteDoubt(clock);
            return writer;
        });
    }

    @Override
    public long sizeBytes(LogId log) {
        LogHead head = heads.head(log);
        return head == null ? 0 : head.sizeBytes();
    }

    @Override
    public byte @Nullable [] value(LogId log, byte table, byte[] key) {
        return whileOpen(() -> Tables.value(database, log, table, key)).orElse(null);
    }

    @Override
    public void scan(LogId log, byte table, byte[] keyPrefix, byte[] firstKey, RowVisitor visitor) {
        whileOpen(() -> {
            Tables.scan(database, log, new TableKey(table, keyPrefix), firstKey, visitor);
            return visitor;
        });
    }

    @Override
    public long reclaim(ReclaimControl control) {
        return whileOpen(() -> {
            reader.confirm(collector.run(control));
            long before = reportedBytes;
            reportedBytes = collector.usage().reclaimedBytes();
            return reportedBytes - before;
        });
    }

    /** Returns the figures of the latest {@link #reclaim}, without waiting. */
    public StorageUsage usage() {
        return collector.usage();
    }

    /**
     * Bytes of write buffers and cached blocks outside the heap; 0 once closed. Bounded by the settings'
     * {@code memoryBytes}.
     */
    public long memoryBytes() {
        life.readLock().lock();
        try {
            return closed ? 0 : database.memoryBytes();
        } finally {
            life.readLock().unlock();
        }
    }

    @Override
    public void separate(ReclaimControl control) {
        whileOpen(() -> {
            reader.confirm(collector.separate(control));
            return control;
        });
    }

    @Override
    public void close() {
        collector.stop();
        life.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            try {
                database.sync();
            } finally {
                threads.close();
                writer.close();
                collector.close();
                data.close();
                database.close();
            }
        } finally {
            life.writeLock().unlock();
        }
    }

    private void unlessClosed(Runnable task) {
        life.readLock().lock();
        try {
            if (!closed) {
                task.run();
            }
        } finally {
            life.readLock().unlock();
        }
    }

    @CanIgnoreReturnValue
    private <T> T whileOpen(Supplier<T> call) {
        life.readLock().lock();
        try {
            if (closed) {
                throw new IllegalStateException("the log store is closed");
            }
            database.failIfFaulty();
            return call.get();
        } finally {
            life.readLock().unlock();
        }
    }
}
