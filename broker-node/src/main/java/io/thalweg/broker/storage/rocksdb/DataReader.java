package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.journal.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Reads batches and checks them by their own checksums, which spares RocksDB's. Thread-safe. */
final class DataReader implements AutoCloseable {
    private final Database database;
    private final TableFiles tables;
    private final TableHandles handles;
    private final BatchOpener opener;
    private final BatchLoader loader;
    private final ReadOptions options = new ReadOptions().setFillCache(false).setVerifyChecksums(false);

    DataReader(Database database, DiskReads disk) {
        this.database = database;
        this.tables = new TableFiles(database.rocks(), database.families());
        this.handles = new TableHandles(database.families().tables(), disk::probe);
        this.opener = new BatchOpener(database, tables, handles);
        this.loader = new BatchLoader(database, tables, handles, disk);
    }

    BatchLoader loader() {
        return loader;
    }

    static byte[] key(long position) {
        return ByteBuffer.allocate(Long.BYTES).putLong(position).array();
    }

    /**
     * Reads the batch of an index entry into a buffer, from its position on, and checks that it is that batch.
     *
     * @param head of the log at the time when the entry was read from the index
     * @return the batch, a view of the buffer
     * @throws LogDamage if it is missing or is not what was written
     */
    RecordBatch read(LogId log, LogHead head, IndexEntry entry, ByteBuffer target) {
        ByteBuffer place = target.slice().limit(entry.length());
        load(log, entry, place);
        RecordBatch batch = check(log, head, entry, place.flip());
        target.position(target.position() + entry.length());
        return batch;
    }

    /** As {@link #read}, for several batches. Those that adjoin in a run take one read together. */
    void readAll(LogId log, LogHead head, List<IndexEntry> entries, ByteBuffer target) {
        for (int from = 0, to; from < entries.size(); from = to) {
            int bytes = entries.get(from).length();
            for (to = from + 1; to < entries.size() && entries.get(to).adjoins(entries.get(to - 1)); to++) {
                bytes += entries.get(to).length();
            }
            load(log, entries.get(from), target.slice().limit(bytes));
            for (IndexEntry entry : entries.subList(from, to)) {
                check(log, head, entry, target.slice().limit(entry.length()));
                target.position(target.position() + entry.length());
            }
        }
    }

    /** As {@link #readAll}, through a window if the group is one tiny batch. */
    void readGroup(LogHead head, FileOrder.Group group, ReadWindow window, ByteBuffer target) {
        boolean tiny = group.batches().size() == 1 && group.bytes() <= ReadWindow.MAX_BATCH_BYTES;
        FileRange range = tiny ? tables.rangeOf(group.first().position(), group.bytes()) : null;
        ByteBuffer place = target.slice().limit(group.bytes());
        if (range != null && window.read(range, place)) {
            check(group.log(), head, group.first(), place.flip());
        } else {
            readAll(group.log(), head, group.batches(), place);
        }
    }

    /**
     * Fills a buffer from the position of an entry, without checking the content.
     *
     * @throws LogDamage if the bytes are not there
     */
    void load(LogId log, IndexEntry entry, ByteBuffer place) {
        int expected = place.remaining();
        int found;
        try {
            found = database.readFromJournal(entry.position(), place);
            if (found == Journal.TAKEN) {
                found = tables.read(entry.position(), place);
            }
            if (found == TableFiles.UNKNOWN) {
                found = DataTable.isInRun(entry.position())
                        ? readRun(entry.position(), place)
                        : readBatch(entry.position(), place);
            }
        } catch (TableFiles.Unreadable e) {
            throw new LogDamage(log, entry.baseOffset(), String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw database.fail("reading a batch", e);
        } catch (RocksDBException e) {
            if (Database.isCorruption(e) || Faults.isUnreadable(e)) {
                throw new LogDamage(log, entry.baseOffset(), String.valueOf(e.getMessage()));
            }
            throw database.fail("reading a batch", e);
        }
        if (found == RocksDB.NOT_FOUND) {
            throw new LogDamage(log, entry.baseOffset(), "the batch is missing");
        }
        if (found != expected) {
            throw new LogDamage(log, entry.baseOffset(), "length " + found + ", index says " + expected);
        }
    }

    private int readBatch(long position, ByteBuffer target) throws RocksDBException {
        byte[] key = key(position);
        ColumnFamilyHandle family = database.families().handleAt(position);
        int room = target.remaining();
        if (target.hasArray()) {
            int at = target.arrayOffset() + target.position();
            int length = database.rocks().get(family, options, key, 0, key.length, target.array(), at, room);
            target.position(target.position() + Math.max(0, Math.min(length, room)));
            return length;
        }
        byte[] batch = new byte[room];
        int length = database.rocks().get(family, options, key, 0, key.length, batch, 0, room);
        target.put(batch, 0, Math.max(0, Math.min(length, room)));
        return length;
    }

    private int readRun(long position, ByteBuffer target) throws RocksDBException {
        ColumnFamilyHandle family = database.families().handleAt(position);
        try (RocksIterator runs = database.rocks().newIterator(family, options)) {
            runs.seekForPrev(key(position));
            runs.status();
            if (!runs.isValid()) {
                return RocksDB.NOT_FOUND;
            }
            long skipped = position - StateRows.row(runs.key(), Long.BYTES).getLong();
            byte[] run = runs.value();
            int bytes = target.remaining();
            if (skipped < 0 || skipped + bytes > run.length) {
                return RocksDB.NOT_FOUND;
            }
            target.put(run, (int) skipped, bytes);
            return bytes;
        }
    }

    /** {@link BatchOpener#open}. */
    @Nullable
    BatchFiles openFiles(LogHead head, List<IndexEntry> entries) {
        return opener.open(head, entries);
    }

    /** Closes the open tables, so that deleted ones free their space. */
    void closeFiles() {
        tables.close();
        handles.closeIdle();
    }

    /** {@link TableFiles#closeDeleted}. */
    void closeDeletedFiles() {
        tables.closeDeleted();
        handles.closeDeleted();
    }

    @CanIgnoreReturnValue
    private static RecordBatch check(LogId log, LogHead head, IndexEntry entry, ByteBuffer bytes) {
        RecordBatch batch;
        try {
            batch = RecordBatch.wrap(bytes);
        } catch (IllegalArgumentException e) {
            throw new LogDamage(log, entry.baseOffset(), String.valueOf(e.getMessage()));
        }
        if (!batch.crcMatches(head.seed())) {
            throw new LogDamage(log, entry.baseOffset(), "checksum does not match");
        }
        if (batch.baseOffset() != entry.baseOffset() || batch.nextOffset() != entry.nextOffset()) {
            throw new LogDamage(log, entry.baseOffset(), "the index points to " + batch);
        }
        checkStamp(log, head, entry, batch);
        return batch;
    }

    /** The checksum of a batch does not cover the append time and the leader epoch. */
    private static void checkStamp(LogId log, LogHead head, IndexEntry entry, RecordBatch batch) {
        if (batch.appendTimeMillis() != entry.appendTimeMillis()) {
            throw new LogDamage(
                    log,
                    entry.baseOffset(),
                    "append time " + batch.appendTimeMillis() + ", index says " + entry.appendTimeMillis());
        }
        EpochOffset expected = epochAt(head.epochs(), entry.baseOffset());
        if (expected != null && batch.leaderEpoch() != expected.epoch()) {
            throw new LogDamage(
                    log,
                    entry.baseOffset(),
                    "leader epoch " + batch.leaderEpoch() + ", epoch list says " + expected.epoch());
        }
    }

    /** Returns the last entry that begins at or below the offset, or null. */
    static @Nullable EpochOffset epochAt(List<EpochOffset> epochs, long offset) {
        int low = 0;
        int high = epochs.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (epochs.get(middle).firstOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == 0 ? null : epochs.get(low - 1);
    }

    @Override
    public void close() {
        tables.close();
        handles.close();
        opener.close();
        options.close();
    }
}
