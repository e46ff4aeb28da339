package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The rows whose newest committed record lies below an offset. When none is left, the log can start at that offset. */
final class Snapshot {
    private final long startOffset;
    private final TreeMap<byte[], byte[]> remaining;

    /** @param table the result of all records below the offset; its keys and values are shared, not copied */
    Snapshot(long startOffset, SortedMap<byte[], byte[]> table) {
        this.startOffset = startOffset;
        this.remaining = new TreeMap<>(table);
    }

    long startOffset() {
        return startOffset;
    }

    /** A record that sets or removes this row was committed. */
    void onCommitted(byte[] key) {
        remaining.remove(key);
    }

    boolean isComplete() {
        return remaining.isEmpty();
    }

    /** The first remaining rows that are not excluded, up to the one that reaches the size. */
    List<Row> nextRows(Set<ByteBuffer> excludedKeys, int bytes) {
        List<Row> next = new ArrayList<>();
        long size = 0;
        for (Map.Entry<byte[], byte[]> row : remaining.entrySet()) {
            if (size >= bytes) {
                break;
            }
            if (!excludedKeys.contains(ByteBuffer.wrap(row.getKey()))) {
                next.add(new Row(row.getKey(), row.getValue()));
                size += RowAppender.recordBytes(row.getKey(), row.getValue());
            }
        }
        return next;
    }
}
