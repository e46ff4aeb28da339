package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.KeyStoreFailure;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A {@link KeyStore} in a RocksDB of its own, without a write-ahead log.
 *
 * <p>The key of a row is the generation, the hash and the inverted offset, so the latest record comes first. Its value
 * is empty. The states are the rows of generation 0, with the generation's id as the offset. An empty state marks a
 * dropped generation until its rows are gone.
 */
public final class RocksKeyStore implements KeyStore {

    private static final int PREFIX_BYTES = 2 * Long.BYTES;
    private static final int KEY_BYTES = PREFIX_BYTES + Long.BYTES;
    private static final long STATES = 0;
    private static final byte[] EMPTY = {};

    private static final int BATCH_HEADER_BYTES = 12;
    private static final byte PUT = 1;

    private final KeyStoreOptions options;
    private final RocksDB database;
    private final boolean erases;
    private final WriteOptions writes = new WriteOptions().setDisableWAL(true);
    private final ReadOptions reads = new ReadOptions().setPrefixSameAsStart(true);
    private final AtomicLong lastGeneration = new AtomicLong();
    private final Set<Long> dropped = ConcurrentHashMap.newKeySet();

    /** Dropped generations whose rows are deleted, but may still be in some files. */
    private final Set<Long> unerased = ConcurrentHashMap.newKeySet();

    /** Native objects must not be closed during a call. */
    private final ReadWriteLock use = new ReentrantReadWriteLock();

    private volatile boolean closed;

    private interface Call {
        void run() throws RocksDBException;
    }

    private RocksKeyStore(KeyStoreOptions options, RocksDB database, boolean erases) {
        this.options = options;
        this.database = database;
        this.erases = erases;
    }

    /**
     * Opens or creates the store.
     *
     * @param erases whether to remember dropped generations until a checkpoint has erased them
     */
    public static RocksKeyStore open(Path directory, boolean erases) {
        NativeLibrary.load();
        try {
            DurableFiles.createPrivateFolder(directory);
        } catch (IOException e) {
            throw new KeyStoreFailure("cannot create " + directory + ": " + e, Files.exists(directory), e);
        }
        var options = new KeyStoreOptions(PREFIX_BYTES, erases);
        RocksKeyStore store;
        try {
            store = new RocksKeyStore(options, RocksDB.open(options.get(), directory.toString()), erases);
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
            try (RocksIterator rows = database.newIterator(reads)) {
                for (rows.seek(key(STATES, 0, Long.MAX_VALUE)); rows.isValid(); rows.next()) {
                    states.put(offsetOf(rows), rows.value());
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

    /** Builds RocksDB's serialized batch here, because a native call for each row costs as much as its insertion. */
    @Override
    public void write(long generation, byte[] state, long[] rows) {
        int count = rows.length / 2;
        ByteBuffer encoded = ByteBuffer.allocate(BATCH_HEADER_BYTES + count * (KEY_BYTES + 3));
        encoded.order(ByteOrder.LITTLE_ENDIAN).putLong(0).putInt(count).order(ByteOrder.BIG_ENDIAN);
        for (int at = 0; at < rows.length; at += 2) {
            encoded.put(PUT).put((byte) KEY_BYTES);
            putKey(encoded, generation, rows[at], rows[at + 1]).put((byte) 0);
        }
        whileOpen(() -> {
            try (WriteBatch batch = new WriteBatch(encoded.array())) {
                batch.put(key(STATES, 0, generation), state);
                database.write(writes, batch);
            }
        });
    }

    @Override
    public long find(long generation, long hash, long fromOffset, boolean descending) {
        long[] found = {-1};
        whileOpen(() -> {
            try (RocksIterator rows = database.newIterator(reads)) {
                byte[] first = key(generation, hash, fromOffset);
                if (descending) {
                    rows.seek(first);
                } else {
                    rows.seekForPrev(first);
                }
                rows.status();
                found[0] = rows.isValid() ? offsetOf(rows) : -1;
            }
        });
        return found[0];
    }

    @Override
    public void drop(long generation) {
        whileOpen(() -> database.put(writes, key(STATES, 0, generation), EMPTY));
        dropped.add(generation);
    }

    /** Files are deleted only after the flush: a crash must not bring back the state of a generation without rows. */
    @Override
    public void checkpoint(boolean erase) {
        List<Long> due = List.copyOf(dropped);
        whileOpen(() -> {
            flush();
            for (long generation : due) {
                var range = List.of(start(generation), start(generation + 1));
                database.deleteFilesInRanges(database.getDefaultColumnFamily(), range, false);
                database.deleteRange(writes, range.get(0), range.get(1));
                unerased.add(generation);
                dropped.remove(generation);
            }
            for (long generation : erase || !erases ? List.copyOf(unerased) : List.<Long>of()) {
                if (erase) {
                    compact(generation);
                }
                database.delete(writes, key(STATES, 0, generation));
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
            database.compactRange(database.getDefaultColumnFamily(), start(generation), start(generation + 1), all);
        }
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        // Flushes, and releases the calls that wait for a compaction.
        database.cancelAllBackgroundWork(false);
        use.writeLock().lock();
        try {
            Natives.closeInReverse(List.of(database, writes, reads));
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

    private static byte[] start(long generation) {
        return ByteBuffer.allocate(PREFIX_BYTES).putLong(generation).array();
    }

    private static byte[] key(long generation, long hash, long offset) {
        return putKey(ByteBuffer.allocate(KEY_BYTES), generation, hash, offset).array();
    }

    private static ByteBuffer putKey(ByteBuffer target, long generation, long hash, long offset) {
        return target.putLong(generation).putLong(hash).putLong(~offset);
    }

    private static long offsetOf(RocksIterator row) {
        return ~ByteBuffer.wrap(row.key()).getLong(PREFIX_BYTES);
    }
}
