package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control batches with which a leader compacts and trims its log. See docs/design/storage.md.
 *
 * <p>Numbers are big-endian, and times are milliseconds since 1970.
 * Their values follow a version byte:
 *
 * <ul>
 *   <li><b>Part</b> (type 5): whole, stamped batches.
 *   <li><b>CleanSection</b> (type 6): log start (8), cut (8), end of its records (8), first dirty offset (8), time (8);
 *       number of spans (4), spans; number of parts (4), parts. Optional: end of the expired records (8), and
 *       then {@code Erasures} (32).
 *   <li><b>Trim</b> (type 7): log start (8).
 *   <li><b>Span</b>: end (8), time (8).
 *   <li><b>Directory entry</b>: offset of the part (8), first offset and end of its batches (8, 8), their bytes (4) and
 *       records (4), oldest and newest append time (8, 8), latest create time (8).
 * </ul>
 *
 * <p>Each replica stores these rows in its derived table 2:
 *
 * <ul>
 *   <li><b>Layout</b> (key {@code 00}): format 1 (1), highest trim (8), end of the last withheld batch (8), first
 *       offset and end of the control batches before the high watermark (8, 8). With a clean section, its offset, log
 *       start, cut and end of records follow (8 each).
 *   <li><b>Flags</b> (value {@code 01}): key {@code 01} in an incomplete log, key {@code 02} in a previous log.
 *   <li><b>Adopted epoch</b> (key {@code 03}): the leader epoch (8).
 *   <li><b>Erasures</b> (key {@code 04}): {@code Erasures} (32), and the offset and time of each release (8, 8).
 * </ul>
 */
public final class CompactionRecords {

    private static final byte VERSION = 1;

    /** The kinds, with their control types. */
    public enum Kind {
        /** Holds batches that survived a cleaning. */
        PART(5),
        /** Ends a cleaning, and lists its parts. */
        CLEAN_SECTION(6),
        /** Names the offset at which the log begins for clients. */
        TRIM(7);

        private final short type;

        Kind(int type) {
            this.type = (short) type;
        }
    }

    private CompactionRecords() {}

    /** An unstamped control batch. It has no create time, so that a search by time passes it. */
    public static RecordBatch of(BatchSeed seed, Kind kind, ByteBuffer content) {
        ByteBuffer key = ByteBuffer.allocate(Short.BYTES).putShort(kind.type).flip();
        ByteBuffer value = ByteBuffer.allocate(1 + content.remaining())
                .put(VERSION)
                .put(content.duplicate())
                .flip();
        return new BatchBuilder(seed)
                .control()
                .add(new PlainRecord(key, value, List.of(), 0))
                .build();
    }

    /** An unstamped control batch of the kind {@link Kind#TRIM}. */
    public static RecordBatch trim(BatchSeed seed, long logStart) {
        return of(seed, Kind.TRIM, ByteBuffer.allocate(Long.BYTES).putLong(0, logStart));
    }

    /** What was given to {@link #of}, as a view of the batch; null for a batch of another kind. */
    public static @Nullable ByteBuffer content(RecordBatch batch, Kind kind) {
        if (!batch.isControl() || batch.isCopy()) {
            return null;
        }
        PlainRecord only = BatchRecords.decode(batch).get(0);
        ByteBuffer key = only.key();
        ByteBuffer value = only.value();
        if (key == null || key.remaining() != Short.BYTES || key.getShort(key.position()) != kind.type) {
            return null;
        }
        if (value == null || !value.hasRemaining()) {
            throw new MalformedBatchException("control record of type " + kind.type + " is truncated");
        }
        return value.slice(value.position() + 1, value.remaining() - 1);
    }

    /** Whether clients never get the batch: parts and clean sections are large, and of no use to them. */
    public static boolean isWithheld(RecordBatch batch) {
        return content(batch, Kind.PART) != null || content(batch, Kind.CLEAN_SECTION) != null;
    }
}
