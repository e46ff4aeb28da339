package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.copy.schedule.CopyMode;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The limits of a {@link CutWriter}.
 *
 * @param keepMillis how long a cut is kept, unless it is the newest
 * @param purgeMillis the age from which a pack is rewritten if it has any unused bytes
 * @param packBytes the size of a full pack; all other sizes are proportional to it
 * @param threads how many logs are read at a time
 * @param maxStateBytes the heap for the index of the tails, and again for offsets and queue states
 * @param maxPackedBytes the size of all pieces above which large logs are stored in blocks
 * @param retainMillis how long the last cut before a loss of records is kept
 */
public record CutSettings(
        long keepMillis,
        long purgeMillis,
        int packBytes,
        int threads,
        long maxStateBytes,
        long maxPackedBytes,
        long retainMillis) {
    private static final int MAX_PACK_BYTES = 8 << 20;
    private static final int PACKED_PACKS = 512;
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** @param undoMillis how long the tier keeps deleted segments */
    public static CutSettings of(long undoMillis, @Nullable Duration eraseAfter) {
        long purgeMillis = eraseAfter == null ? DAY_MILLIS : Math.min(DAY_MILLIS, eraseAfter.toMillis() / 5);
        // The rewrite of a segment takes half of the time of an erasure, and a retained cut delays its deletion.
        long retainMillis = Math.min(3 * DAY_MILLIS, eraseAfter == null ? Long.MAX_VALUE : eraseAfter.toMillis() / 4);
        long heapBytes = Runtime.getRuntime().maxMemory();
        // Each thread may hold a pack and a few pieces.
        long packBytes = Math.min(MAX_PACK_BYTES, heapBytes / 80);
        return new CutSettings(
                undoMillis,
                purgeMillis,
                (int) packBytes,
                CopyMode.ONCE.threads(),
                heapBytes / 8,
                PACKED_PACKS * packBytes,
                retainMillis);
    }

    /** A batch is never split, so large batches leave memory for fewer threads. */
    int threadsFor(int maxBatchBytes) {
        return Math.max(1, Math.min(threads, 2 * packBytes / maxBatchBytes));
    }

    /** A thread holds a block twice while it stores it. */
    int blockBytes() {
        return packBytes / 2;
    }

    /** The size of one read, and of a full piece. */
    int pieceBytes() {
        return packBytes / 8;
    }
}
