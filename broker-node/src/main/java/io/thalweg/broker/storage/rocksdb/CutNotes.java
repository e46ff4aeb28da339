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
 * <p>An instance holds the notes that the collector has read. Each reading that finds new notes begins a
 * <i>generation</i>, so that a list is verified only once for a cut. For one thread at a time.
 */
final class CutNotes {
    private static final int KEY_BYTES = 1 + Integer.BYTES + 2 * Long.BYTES;

    /** The notes of each log, with their generations. */
    private final Map<LogId, Map<Cut, Integer>> notes = new HashMap<>();

    private int generation;
    private int count;
    private long cutCountAtReading = -1;

    private record Cut(long fromOffset, long nextPosition) {}

    /** @param nextPosition of the writer: a second cut at the same offset matters only if batches came between */
    static void add(Rows rows, LogId log, long fromOffset, long nextPosition) {
        rows.put(Family.STATE, key(log, new Cut(fromOffset, nextPosition)), new byte[0]);
    }

    private static byte[] key(LogId log, Cut cut) {
        return ByteBuffer.allocate(KEY_BYTES)
                .put(StateRows.cutsPrefix())
                .putInt(log.partitionUid())
                .putLong(cut.fromOffset())
                .putLong(cut.nextPosition())
                .array();
    }

    /** Reads the stored notes, and returns the lowest offset of the new ones for each log. */
    Map<LogId, Long> readNew(Database database, SerialWriter writer) {
        long cutCount = writer.cutCount();
        if (cutCount == cutCountAtReading) {
            return Map.of();
        }
        cutCountAtReading = cutCount;
        Map<LogId, Long> lowestOffsets = new HashMap<>();
        Integer next = generation + 1;
        StateReader.scan(database, StateRows.cutsPrefix(), (key, value) -> {
            ByteBuffer fields = StateRows.row(key, KEY_BYTES).position(1 + Integer.BYTES);
            Cut cut = new Cut(fields.getLong(), fields.getLong());
            LogId log = StateRows.logOf(key);
            if (notes.computeIfAbsent(log, unused -> new HashMap<>()).putIfAbsent(cut, next) == null) {
                lowestOffsets.merge(log, cut.fromOffset(), Math::min);
                generation = next;
                count++;
            }
            return true;
        });
        return lowestOffsets;
    }

    /** Returns 0 before the first note. */
    int generation() {
        return generation;
    }

    int count() {
        return count;
    }

    /**
     * Whether a cut may have removed batches of an extent. A journal table that began after the cut has none of them.
     *
     * @param applied the generation that the table's list reflects
     */
    boolean affects(DataTable table, int applied, LogId log, long endOffset) {
        Map<Cut, Integer> cuts = applied == generation ? null : notes.get(log);
        if (cuts == null) {
            return false;
        }
        for (Map.Entry<Cut, Integer> note : cuts.entrySet()) {
            Cut cut = note.getKey();
            if (note.getValue() > applied
                    && endOffset > cut.fromOffset()
                    && (table.hasRuns() || table.first() < cut.nextPosition())) {
                return true;
            }
        }
        return false;
    }

    /** Deletes the notes up to a generation that all lists reflect. */
    void deleteUpTo(int applied, SerialWriter writer) {
        List<byte[]> keys = new ArrayList<>();
        notes.forEach((log, cuts) -> cuts.forEach((cut, read) -> {
            if (read <= applied) {
                keys.add(key(log, cut));
            }
        }));
        if (!keys.isEmpty()) {
            writer.writeRows(rows -> keys.forEach(key -> rows.delete(Family.STATE, key)));
            notes.values().forEach(cuts -> cuts.values().removeIf(read -> read <= applied));
            notes.values().removeIf(Map::isEmpty);
            count -= keys.size();
        }
    }
}
