package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.storage.journal.JournalReplay;
import io.thalweg.broker.storage.journal.RowReader;
import java.nio.ByteBuffer;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Writes rows of the journal into RocksDB, as far as that lacks them. For one thread. */
final class RowReplay implements JournalReplay.Visitor, RowReader.Handler<RocksDBException>, AutoCloseable {
    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> handles;
    private final WriteOptions unlogged;
    private final JournalReplay.Held held;
    private final WriteBatch batch = new WriteBatch();
    private final AppliedSequence applied = new AppliedSequence();
    private boolean onlyBatches;
    private boolean wrote;

    /** @param held what RocksDB has */
    RowReplay(RocksDB rocks, List<ColumnFamilyHandle> handles, WriteOptions unlogged, JournalReplay.Held held) {
        this.rocks = rocks;
        this.handles = handles;
        this.unlogged = unlogged;
        this.held = held;
    }

    /** Whether anything was missing. */
    boolean hasWritten() {
        return wrote;
    }

    @Override
    public void onFrame(long sequence, ByteBuffer payload) {
        try {
            batch.clear();
            onlyBatches = sequence <= held.applied();
            RowReader.read(payload, this);
            if (!onlyBatches) {
                applied.set(batch, handle(Family.STATE.code()), sequence);
            }
            if (batch.count() > 0) {
                rocks.write(unlogged, batch);
                wrote = true;
            }
        } catch (RocksDBException e) {
            throw Faults.of("cannot replay the journal into the database", e);
        }
    }

    @Override
    public void put(int family, ByteBuffer key, ByteBuffer value) throws RocksDBException {
        if (!onlyBatches) {
            batch.put(handle(family), bytes(key), bytes(value));
        }
    }

    @Override
    public void putBatch(int family, ByteBuffer key, ByteBuffer bytes) throws RocksDBException {
        if (key.getLong(0) > held.position()) {
            batch.put(handle(family), key, bytes);
        }
    }

    @Override
    public void delete(int family, ByteBuffer key) throws RocksDBException {
        if (!onlyBatches) {
            batch.delete(handle(family), key);
        }
    }

    @Override
    public void deleteRange(int family, ByteBuffer from, ByteBuffer toExclusive) throws RocksDBException {
        if (!onlyBatches) {
            batch.deleteRange(handle(family), bytes(from), bytes(toExclusive));
        }
    }

    private ColumnFamilyHandle handle(int family) {
        try {
            return handles.get(Family.ofCode(family).code());
        } catch (IllegalArgumentException e) {
            throw new StorageFault("a journal row has an unknown column family: " + e.getMessage(), e);
        }
    }

    private static byte[] bytes(ByteBuffer view) {
        byte[] copy = new byte[view.remaining()];
        view.get(copy);
        return copy;
    }

    @Override
    public void close() {
        batch.close();
    }
}
