package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control batches with which a leader compacts and trims its log. Layouts: docs/design/compaction.md. */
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
