package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.runtime.link.TableWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The committed rows of one coordinator partition, in memory beside the stored table, so that a shard can be restored
 * at any moment of the loop without reading the disk.
 */
final class CommittedRows {
    /** The table of group rows among a log's derived tables. */
    static final byte TABLE = 16;
    /** Key of a record that changes no row; its value is the marker's name. */
    static final byte[] MARKER = {0};

    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final CoordinatorContext.RowObserver observer;
    private long sizeBytes;
    /** End of the last batch that this process has applied. A leader has applied at least its EpochStart. */
    private long appliedOffset;

    private @Nullable Snapshot snapshot;

    CommittedRows(TableReader tables, CoordinatorContext.RowObserver observer) {
        this.observer = observer;
        tables.scan(TABLE, new byte[0], (key, row) -> {
            set(key, row);
            return true;
        });
    }

    /** @return the name of the marker in the batch, null if there is none: everything appended before it is decided */
    @Nullable
    ByteBuffer apply(RecordBatch batch, TableWriter writer) {
        appliedOffset = batch.nextOffset();
        if (batch.isControl()) {
            return null;
        }
        ByteBuffer marker = null;
        for (PlainRecord change : BatchRecords.decode(batch)) {
            byte[] key = bytes(Objects.requireNonNull(change.key(), "a group row has a key"));
            ByteBuffer value = change.value();
            if (Arrays.equals(key, MARKER)) {
                marker = value;
            } else if (value == null) {
                set(key, null);
                writer.remove(TABLE, key);
            } else {
                byte[] row = bytes(value);
                if (!Arrays.equals(set(key, row), row)) {
                    writer.put(TABLE, key, row);
                }
            }
        }
        return marker;
    }

    /** Sets or removes a row, and returns its former value. */
    private byte @Nullable [] set(byte[] key, byte @Nullable [] row) {
        byte[] former = row == null ? rows.remove(key) : rows.put(key, row);
        observer.onRow(rows, key, former, row);
        sizeBytes += row == null ? 0 : RowAppender.recordBytes(key, row);
        sizeBytes -= former == null ? 0 : RowAppender.recordBytes(key, former);
        if (snapshot != null) {
            snapshot.onCommitted(key);
        }
        return former;
    }

    /** Removes all rows from the heap and from its budgets. */
    void clear() {
        while (!rows.isEmpty()) {
            set(rows.firstKey(), null);
        }
        appliedOffset = 0;
        snapshot = null;
    }

    /** An upper bound of the bytes that all rows take as records. */
    long sizeBytes() {
        return sizeBytes;
    }

    /** Begins to track which rows have no record after the batches applied so far. */
    void beginSnapshot() {
        snapshot = new Snapshot(appliedOffset, rows);
    }

    @Nullable
    Snapshot snapshot() {
        return snapshot;
    }

    void endSnapshot() {
        snapshot = null;
    }

    /** Visits the rows in the order of their keys. */
    void forEach(BiConsumer<byte[], byte[]> visitor) {
        rows.forEach(visitor);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.duplicate().get(bytes);
        return bytes;
    }
}
