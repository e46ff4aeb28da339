package io.thalweg.broker.compaction;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.lang.ref.SoftReference;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of one cleaning: it stands for all of the log below its cut. Every replica keeps these few numbers; the
 * directory is read from the log when somebody first needs it, which is on a leader. Thread-safe.
 */
public final class CleanSection {

    private static final int HEAD_BYTES = 3 * Long.BYTES;
    static final int ROW_BYTES = Long.BYTES + HEAD_BYTES;

    private final long offset;
    private final long logStart;
    private final long cut;
    private final long recordsEnd;
    /** A directory takes up to 12 MB, so a broker cannot keep those of all its partitions. */
    private volatile @Nullable SoftReference<Directory> directory;

    private volatile long visibleBytes = -1;

    private CleanSection(long offset, ByteBuffer head) {
        this.offset = offset;
        this.logStart = head.getLong();
        this.cut = head.getLong();
        this.recordsEnd = head.getLong();
    }

    /** The clean section that a stamped batch closes; null for any other batch. */
    static @Nullable CleanSection of(RecordBatch batch) {
        ByteBuffer content = CompactionRecords.content(batch, CompactionRecords.Kind.CLEAN_SECTION);
        return content == null ? null : new CleanSection(batch.baseOffset(), content);
    }

    /** The unstamped batch that closes a cleaning. */
    static RecordBatch closing(BatchSeed seed, long logStart, long cut, Directory directory) {
        return closing(seed, logStart, cut, directory, Erasures.NONE);
    }

    /** The same for a log with erasures, which follow the directory and its optional field. */
    static RecordBatch closing(BatchSeed seed, long logStart, long cut, Directory directory, Erasures erasures) {
        int parts = directory.parts().size();
        ByteBuffer content = ByteBuffer.allocate(HEAD_BYTES + directory.encodedBytes() + Long.BYTES + Erasures.BYTES)
                .putLong(logStart)
                .putLong(cut)
                .putLong(parts == 0 ? 0 : directory.parts().get(parts - 1).nextOffset());
        directory.write(content);
        if (erasures.exist()) {
            erasures.write(directory.expiredEnd() == Directory.UNKNOWN ? content.putLong(Directory.UNKNOWN) : content);
        }
        return CompactionRecords.of(seed, CompactionRecords.Kind.CLEAN_SECTION, content.flip());
    }

    /** What a closing batch says of erasures. It does not decode the parts of the directory. */
    static Erasures erasuresOf(RecordBatch batch) {
        ByteBuffer content = CompactionRecords.content(batch, CompactionRecords.Kind.CLEAN_SECTION);
        if (content == null) {
            return Erasures.NONE;
        }
        TombstoneAges.read(content.position(HEAD_BYTES + 2 * Long.BYTES));
        int skipped = content.getInt() * Part.BYTES + Long.BYTES;
        return content.remaining() < skipped + Erasures.BYTES
                ? Erasures.NONE
                : Erasures.read(content.position(content.position() + skipped));
    }

    static CleanSection readRow(ByteBuffer row) {
        return new CleanSection(row.getLong(), row);
    }

    void writeRow(ByteBuffer row) {
        row.putLong(offset).putLong(logStart).putLong(cut).putLong(recordsEnd);
    }

    /** Offset of the batch that closed it. */
    public long offset() {
        return offset;
    }

    /** Where the log began for clients when it was closed. */
    long logStart() {
        return logStart;
    }

    /** A batch boundary, at or below its first part. */
    long cut() {
        return cut;
    }

    /** Offset after its last record, 0 without one. */
    long recordsEnd() {
        return recordsEnd;
    }

    /** The size of the batches between the cut and the closing batch that are not withheld. Counted once. */
    long visibleBytes(LongSupplier count) {
        long known = visibleBytes;
        if (known < 0) {
            known = count.getAsLong();
            visibleBytes = known;
        }
        return known;
    }

    /** May read from the disk. Null if the log start has passed the closing batch. */
    @Nullable
    Directory directory(LogStore store, LogId log) {
        SoftReference<Directory> cached = directory;
        Directory known = cached == null ? null : cached.get();
        if (known != null) {
            return known;
        }
        LogSlice slice = store.read(log, offset, offset + 1, 1);
        ByteBuffer content = slice.isEmpty()
                ? null
                : CompactionRecords.content(RecordBatch.wrap(slice.batches()), CompactionRecords.Kind.CLEAN_SECTION);
        if (content != null) {
            known = Directory.read(content.position(HEAD_BYTES));
            directory = new SoftReference<>(known);
        }
        return known;
    }
}
