package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.KeyStoreFailure;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link KeyStore} in a RocksDB of its own, without a write-ahead log. {@link KeyRows} has the format. Changes
 * enter the database through a {@link KeyWriteBuffer}.
 */
public final class RocksKeyStore implements KeyStore {
    private static final Logger LOG = LoggerFactory.getLogger(RocksKeyStore.class);

    private static final long MAX_TABLE_BYTES = 12 << 20;
    private static final int HEAP_BYTES_PER_TABLE_BYTE = 64;

    private final KeyStoreOptions options;
    private final RocksDB database;
    private final boolean erases;
    private final KeyWriteBuffer buffer;
    private final Executor background;
    private final ReadOptions reads = new ReadOptions().setPrefixSameAsStart(true);
    private final AtomicLong lastGeneration = new AtomicLong();
    private final Set<Long> dropped = ConcurrentHashMap.newKeySet();

    /** Dropped generations whose rows are deleted, but may still be in some files. */
    private final Set<Long> unerased = ConcurrentHashMap.newKeySet();

    /** Native objects must not be closed during a call. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private volatile boolean closed;

    private interface Call {
        void run() throws RocksDBException, IOException;
    }

    private RocksKeyStore(
            KeyStoreOptions options, RocksDB database, boolean erases, KeyWriteBuffer buffer, Executor background) {
        this.buffer = buffer;
        this.background = background;
        this.options = options;
        this.database = database;
        this.erases = erases;
    }

    /**
     * Opens or creates the store.
     *
     * @param erases whether to remember dropped generations until a checkpoint has erased them
     * @param background writes tables; if it falls behind, {@link #write} does
     */
    public static RocksKeyStore open(Path directory, boolean erases, Executor background) {
        long tableBytes = Math.min(MAX_TABLE_BYTES, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_TABLE_BYTE);
        return open(directory, erases, background, tableBytes);
    }

    static RocksKeyStore open(Path directory, boolean erases, Executor background, long tableBytes) {
        NativeLibrary.load();
        try {
            DurableFiles.createPrivateFolder(directory);
            // After a crash, it may have rows that no erasure would find.
            Files.deleteIfExists(directory.resolve(KeyWriteBuffer.TABLE_FILE));
        } catch (IOException e) {
            throw new KeyStoreFailure("cannot create " + directory + ": " + e, Files.exists(directory), e);
        }
        var options = new KeyStoreOptions(KeyRows.PREFIX_BYTES, erases);
        RocksKeyStore store;
        try {
            RocksDB database = RocksDB.open(options.get(), directory.toString());
            var buffer = new KeyWriteBuffer(database, options.get(), directory, tableBytes);
            store = new RocksKeyStore(options, database, erases, buffer, background);
        } catch (RocksDBException e) {
            options.close();
            throw failure(e);
        }
        try {
            store.states().forEach((generation, state) -> {
                store.lastGeneration.accumulateAndGet(generation, Math::max);
                if (state.length == 0) {
                    store.dropped.add(generation);
                }
            });
            return store;
        } catch (KeyStoreFailure e) {
            store.close();
            throw e;
        }
    }

    /** Deletes a closed store. It is removed with its manifest first, so a crash leaves no store that lacks rows. */
    public static void delete(Path directory) {
        try {
            if (Files.isDirectory(directory)) {
                Files.deleteIfExists(directory.resolve("CURRENT"));
                try (var files = Files.newDirectoryStream(directory)) {
                    for (Path file : files) {
                        Files.delete(file);
                    }
                }
            }
            Files.deleteIfExists(directory);
        } catch (IOException e) {
            throw new KeyStoreFailure("cannot delete " + directory + ": " + e, true, e);
        }
    }

    @Override
    public Map<Long, byte[]> generations() {
        Map<Long, byte[]> states = states();
        states.values().removeIf(state -> state.length == 0);
        return states;
    }

    private Map<Long, byte[]> states() {
        Map<Long, byte[]> states = new HashMap<>();
        whileOpen(() -> {
            buffer.addStatesTo(states);
            try (RocksIterator rows = database.newIterator(reads)) {
                for (rows.seek(KeyRows.stateKey(Long.MAX_VALUE)); rows.isValid(); rows.next()) {
                    states.putIfAbsent(KeyRows.offsetOf(rows.key()), rows.value());
                }
                rows.status();
            }
        });
        return states;
    }

    @Override
    public long newGeneration() {
        return lastGeneration.incrementAndGet();
    }

    @Override
    public void write(long generation, byte[] state, long[] rows) {
        whileOpen(() -> {
            if (buffer.add(generation, state, rows)) {
                ingestInBackground();
            }
        });
    }

    /** After a failure, the next checkpoint, or a write that finds no memory, tries again and reports it. */
    private void ingestInBackground() {
        try {
            background.execute(() -> {
                try {
                    whileOpen(buffer::ingestIfFull);
                } catch (KeyStoreFailure e) {
                    LOG.debug("A table of the key store has failed, and will be written again.", e);
                }
            });
        } catch (RejectedExecutionException stopping) {
            // Closing the store writes the table.
        }
    }

    @Override
    public long find(long generation, long hash, long fromOffset, boolean descending) {
        long[] found = {-1};
        whileOpen(() -> {
            long buffered = buffer.find(generation, hash, fromOffset, descending);
            try (RocksIterator rows = database.newIterator(reads)) {
                byte[] first = KeyRows.key(generation, hash, fromOffset);
                if (descending) {
                    rows.seek(first);
                } else {
                    rows.seekForPrev(first);
                }
                rows.status();
                found[0] = SortedRuns.nearer(buffered, rows.isValid() ? KeyRows.offsetOf(rows.key()) : -1, descending);
            }
        });
        return found[0];
    }

    @Override
    public void drop(long generation) {
        write(generation, new byte[0], new long[0]);
        dropped.add(generation);
    }

    /** Files are deleted only after the ingestion: a crash must not bring back a state without its rows. */
    @Override
    public void checkpoint(boolean erase) {
        List<Long> due = List.copyOf(dropped);
        whileOpen(() -> {
            buffer.ingest();
            flush();
            for (long generation : due) {
                var range = List.of(KeyRows.start(generation), KeyRows.start(generation + 1));
                database.deleteFilesInRanges(database.getDefaultColumnFamily(), range, false);
                buffer.write(unlogged -> database.deleteRange(unlogged, range.get(0), range.get(1)));
                unerased.add(generation);
                dropped.remove(generation);
            }
            for (long generation : erase || !erases ? List.copyOf(unerased) : List.<Long>of()) {
                if (erase) {
                    compact(generation);
                }
                buffer.write(unlogged -> database.delete(unlogged, KeyRows.stateKey(generation)));
                unerased.remove(generation);
            }
            if (erase) {
                // The manifest lists the replaced files until its next change.
                flush();
            }
        });
    }

    private void flush() throws RocksDBException {
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            database.flush(waiting);
        }
    }

    private void compact(long generation) throws RocksDBException {
        try (var all = new CompactRangeOptions()) {
            all.setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
            database.compactRange(
                    database.getDefaultColumnFamily(), KeyRows.start(generation), KeyRows.start(generation + 1), all);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            buffer.ingestBeforeClose();
        } catch (RocksDBException | IOException e) {
            LOG.info("The newest rows of the key indexes were not saved, and will be rebuilt: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // Flushes, and releases the calls that wait for a compaction.
        database.cancelAllBackgroundWork(false);
        use.writeLock().lock();
        try {
            Natives.closeInReverse(List.of(database, reads));
            options.close();
        } finally {
            use.writeLock().unlock();
        }
    }

    private void whileOpen(Call call) {
        use.readLock().lock();
        try {
            if (closed) {
                throw new KeyStoreFailure("the key store is closed", false, null);
            }
            call.run();
        } catch (RocksDBException e) {
            throw failure(e);
        } catch (IOException e) {
            // Only the file of a new table is accessed in this way, so the database is intact.
            throw new KeyStoreFailure("cannot write a table: " + e, false, e);
        } finally {
            use.readLock().unlock();
        }
    }

    /** A lack of space or of file descriptors leaves the files intact. */
    private static KeyStoreFailure failure(RocksDBException e) {
        Status status = e.getStatus();
        String message = String.valueOf(e.getMessage());
        boolean intact = message.contains("Too many open files")
                || (status != null
                        && (status.getSubCode() == Status.SubCode.NoSpace
                                || status.getCode() == Status.Code.ShutdownInProgress));
        return new KeyStoreFailure(message, !intact, e);
    }
}
