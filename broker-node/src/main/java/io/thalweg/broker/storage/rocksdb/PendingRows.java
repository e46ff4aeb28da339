package io.thalweg.broker.storage.rocksdb;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The rows of the frames that are in the journal but not yet in RocksDB. Thread-safe.
 *
 * <p>Every small write sets the counters, its log's row and its producer's row again, and inserting these into a write
 * buffer costs more than the write to the journal. The rows of many frames are therefore applied together, and only the
 * last value of each state row.
 *
 * <p>RocksDB always has exactly the rows up to some frame, because {@link #apply} is atomic and includes the {@link
 * AppliedSequence}. After a crash, pending rows are replayed like any unflushed rows. Readers apply them first.
 */
final class PendingRows implements AutoCloseable {
    /** Applying this many takes about a millisecond. */
    private static final int MAX_ROWS = 1_024;

    /** Bounds the heap, and the part of the journal that a flush cannot release. */
    private static final int PARTS_OF_JOURNAL_FILE = 32;

    private final RocksFiles files;
    private final WriteOptions unlogged;
    private final long maxFrameBytes;
    private final WriteBatch batch = new WriteBatch();
    private final AppliedSequence applied = new AppliedSequence();
    private final List<RowChange> changes = new ArrayList<>();

    /** The puts of the state family since its last deletion, by key. */
    private Map<ByteBuffer, RowChange> statePuts = new HashMap<>();

    private long lastFrame;
    private long frameBytes;
    private volatile boolean empty = true;

    PendingRows(RocksFiles files, WriteOptions unlogged, StorageSettings settings) {
        this.files = files;
        this.unlogged = unlogged;
        this.maxFrameBytes = settings.journalSegmentBytes() / PARTS_OF_JOURNAL_FILE;
    }

    /** Adds the rows of the frame that was just appended to the journal. */
    synchronized void add(Rows rows, long frame) throws RocksDBException {
        rows.changes().forEach(this::add);
        lastFrame = frame;
        frameBytes += rows.frame().bytes();
        empty = false;
        if (changes.size() >= MAX_ROWS || frameBytes >= maxFrameBytes) {
            write();
        }
    }

    private void add(RowChange change) {
        RowChange earlier = null;
        if (change.family() == Family.STATE && change.kind() == RowChange.Kind.PUT) {
            earlier = statePuts.putIfAbsent(change.key(), change);
        } else if (change.family() == Family.STATE) {
            statePuts = new HashMap<>();
        }
        if (earlier == null) {
            changes.add(change);
        } else {
            earlier.overwriteWith(change);
        }
    }

    /** Returns when RocksDB has all rows that were added before the call. */
    void apply() throws RocksDBException {
        if (!empty) {
            write();
        }
    }

    private synchronized void write() throws RocksDBException {
        if (empty) {
            return;
        }
        batch.clear();
        for (RowChange change : changes) {
            change.addTo(batch, files);
        }
        applied.set(batch, files.state(), lastFrame);
        files.rocks().write(unlogged, batch);
        changes.clear();
        statePuts = new HashMap<>();
        frameBytes = 0;
        empty = true;
    }

    /** Drops the rows; the journal has them. */
    @Override
    public synchronized void close() {
        empty = true;
        batch.close();
    }
}
