package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Notes that logs have lost their ends, by a truncation, a reset or because they were created again. Their offsets are
 * used a second time, so offsets alone no longer tell whether their older extents are live. A note is stored in the
 * write that cuts the log, and deleted when the collector has corrected the extent lists.
 *
 * @param lowestOffsets from which each log was cut
 * @param keys of the rows that were read
 */
record CutNotes(Map<LogId, Long> lowestOffsets, List<byte[]> keys) {
    static final CutNotes NONE = new CutNotes(Map.of(), List.of());

    private static final int KEY_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES;

    /** @param nextPosition of the writer: a second cut at the same offset matters only if batches came between */
    static void add(Rows rows, LogId log, long fromOffset, long nextPosition) {
        ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).put(StateRows.cutsPrefix());
        rows.put(
                Family.STATE,
                key.putInt(log.partitionUid())
                        .putLong(fromOffset)
                        .putLong(nextPosition)
                        .array(),
                new byte[0]);
    }

    static CutNotes read(Database database) {
        CutNotes notes = new CutNotes(new HashMap<>(), new ArrayList<>());
        StateReader.scan(database, StateRows.cutsPrefix(), (key, value) -> {
            long offset = StateRows.row(key, KEY_BYTES).getLong(1 + Integer.BYTES);
            notes.lowestOffsets.merge(StateRows.logOf(key), offset, Math::min);
            return notes.keys.add(key);
        });
        return notes;
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    boolean affects(Extent extent) {
        return extent.endOffset() > lowestOffsets.getOrDefault(extent.log(), Long.MAX_VALUE);
    }

    void delete(Rows rows) {
        keys.forEach(key -> rows.delete(Family.STATE, key));
    }
}
