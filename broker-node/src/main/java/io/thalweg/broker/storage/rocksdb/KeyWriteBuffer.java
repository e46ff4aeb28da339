package io.thalweg.broker.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Collects the changes of a {@link RocksKeyStore}, and ingests them as sorted tables. That costs a fraction of the
 * insertion into RocksDB's memtable. Thread-safe.
 *
 * <p>A table has all changes up to one moment, and tables are ingested in order, so a crash leaves a prefix of the
 * changes. While a table is written, its changes remain readable, and new ones are collected beside them. If the table
 * fails, the next ingestion begins with it.
 */
final class KeyWriteBuffer {
    static final String TABLE_FILE = "table.tmp";

    private static final long CLOSE_SECONDS = 5;

    private final RocksDB database;
    private final Options options;
    private final Path table;
    private final long tableBytes;

    /** Shared by writes, and exclusive to begin a new set of changes. Never held during I/O. */
    private final ReadWriteLock adding = new ReentrantReadWriteLock();

    /** Held during each write to the database. Lookups never take it, and writes only if memory is exhausted. */
    private final Lock writing = new ReentrantLock();

    /** One or two sets, the oldest first. Only the last one changes. Replaced under {@link #writing}. */
    private volatile List<KeyChanges> changes = List.of(new KeyChanges());

    /** A direct change of the database. */
    interface Write {
        void run(WriteOptions options) throws RocksDBException;
    }

    /** @param tableBytes the memory at which changes should become a table; at most three times as much is held */
    KeyWriteBuffer(RocksDB database, Options options, Path directory, long tableBytes) {
        this.database = database;
        this.options = options;
        this.table = directory.resolve(TABLE_FILE);
        this.tableBytes = tableBytes;
    }

    /** Returns true, once for each table, when {@link #ingestIfFull} should run in the background. */
    boolean add(long generation, byte[] state, long[] rows) throws RocksDBException, IOException {
        if (changes.getLast().bytes() >= tableBytes + tableBytes / 2) {
            ingestIfFull();
        }
        adding.readLock().lock();
        try {
            KeyChanges open = changes.getLast();
            open.add(generation, state, rows);
            return open.bytes() >= tableBytes && open.claim();
        } finally {
            adding.readLock().unlock();
        }
    }

    /** Call it before reading the database, to which rows move. */
    long find(long generation, long hash, long fromOffset, boolean descending) {
        long found = -1;
        for (KeyChanges set : changes) {
            found = SortedRuns.nearer(found, set.find(generation, hash, fromOffset, descending), descending);
        }
        return found;
    }

    /** Adds the newest state of each generation. Call it before reading the database. */
    void addStatesTo(Map<Long, byte[]> states) {
        changes.forEach(set -> states.putAll(set.states()));
    }

    void ingestIfFull() throws RocksDBException, IOException {
        ingestFrom(tableBytes);
    }

    /** Makes all earlier changes durable. */
    void ingest() throws RocksDBException, IOException {
        ingestFrom(0);
    }

    private void ingestFrom(long minBytes) throws RocksDBException, IOException {
        writing.lock();
        try {
            if (changes.getLast().bytes() >= minBytes) {
                awaitCompactions();
                ingestAll();
            }
        } finally {
            writing.unlock();
        }
    }

    /** Ingestion ignores RocksDB's write stalls, which bound the tables of level 0. An empty write obeys them. */
    private void awaitCompactions() throws RocksDBException {
        try (var nothing = new WriteBatch()) {
            write(unlogged -> database.write(unlogged, nothing));
        }
    }

    /** Runs a write, which may stall, and would then also stall an ingestion. */
    void write(Write write) throws RocksDBException {
        writing.lock();
        try (var unlogged = new WriteOptions()) {
            write.run(unlogged.setDisableWAL(true));
        } finally {
            writing.unlock();
        }
    }

    /** As {@link #ingest}, but gives up behind a stalled write, which only the closing of the database may end. */
    void ingestBeforeClose() throws RocksDBException, IOException, InterruptedException {
        if (writing.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
            try {
                ingestAll();
            } finally {
                writing.unlock();
            }
        }
    }

    private void ingestAll() throws RocksDBException, IOException {
        if (changes.size() > 1) {
            ingestOldest();
        }
        if (changes.getLast().bytes() > 0) {
            adding.writeLock().lock();
            try {
                changes = List.of(changes.getLast(), new KeyChanges());
            } finally {
                adding.writeLock().unlock();
            }
            ingestOldest();
        }
    }

    private void ingestOldest() throws RocksDBException, IOException {
        // A file that is left over may be a second name of a live table, and must not be overwritten.
        Files.deleteIfExists(table);
        try (var move = new IngestExternalFileOptions()) {
            KeyRows.writeTable(changes.getFirst(), options, table);
            database.ingestExternalFile(List.of(table.toString()), move.setMoveFiles(true));
        } finally {
            Files.deleteIfExists(table);
        }
        changes = List.of(changes.getLast());
    }
}
