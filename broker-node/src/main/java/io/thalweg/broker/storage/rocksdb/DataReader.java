package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads single batches and checks them by their own checksums, which spares RocksDB's. Thread-safe. */
final class DataReader implements AutoCloseable {
    private final Database database;
    private final ReadOptions options = new ReadOptions().setFillCache(false).setVerifyChecksums(false);

    DataReader(Database database) {
        this.database = database;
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
        int found;
        try {
            found = database.readBatch(options, entry.position(), place);
        } catch (RocksDBException e) {
            if (Database.isCorruption(e)) {
                throw new LogDamage(log, entry.baseOffset(), String.valueOf(e.getMessage()));
            }
            throw database.fail("reading a batch", e);
        }
        if (found == RocksDB.NOT_FOUND) {
            throw new LogDamage(log, entry.baseOffset(), "the batch is missing");
        }
        if (found != entry.length()) {
            throw new LogDamage(log, entry.baseOffset(), "length " + found + ", index says " + entry.length());
        }
        RecordBatch batch;
        try {
            batch = RecordBatch.wrap(place.flip());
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
        target.position(target.position() + entry.length());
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
    private static @Nullable EpochOffset epochAt(List<EpochOffset> epochs, long offset) {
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
        options.close();
    }
}
