package io.thalweg.cli.copy;

import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How far a log had been copied at some time. It is kept as a position of a group in the target. What came later is
 * read from the log itself, so an old checkpoint costs time and nothing else.
 *
 * <p>For a checkpoint without a sync time, the append time of the last copied record is used.
 *
 * @param source names what is copied, without a space
 * @param targetEnd where the target's log ended
 * @param done all records below this offset of the source are dealt with
 * @param recordsEnd source offset after the last copied record; 0 for none. Control batches may lie between it and done
 * @param appendTime of the last copied record
 * @param shiftedFrom all records below this offset of the source have kept their offsets
 * @param syncedMillis for the mirror of a compacted topic: no tombstone that the copy lacks was removable before this
 *     time plus {@code delete.retention.ms}; otherwise 0
 */
public record Checkpoint(
        String source,
        long targetEnd,
        long done,
        long recordsEnd,
        long appendTime,
        long shiftedFrom,
        long syncedMillis) {

    private static final Pattern TEXT = Pattern.compile("copy-1 (\\S+) (\\d+) (\\d+) (\\d+) (\\d+)(?: (\\d+))?");

    public static Checkpoint first(String source) {
        return new Checkpoint(source, 0, 0, 0, 0, Long.MAX_VALUE, 0);
    }

    /** Null if the position is none. */
    public static @Nullable Checkpoint of(@Nullable CommittedOffset position) {
        if (position == null) {
            return null;
        }
        Matcher text = TEXT.matcher(position.metadata());
        return text.matches()
                ? new Checkpoint(
                        text.group(1),
                        position.offset(),
                        Long.parseLong(text.group(2)),
                        Long.parseLong(text.group(3)),
                        Long.parseLong(text.group(4)),
                        Long.parseLong(text.group(5)),
                        text.group(6) == null ? 0 : Long.parseLong(text.group(6)))
                : null;
    }

    public CommittedOffset position() {
        return new CommittedOffset(
                targetEnd,
                -1,
                "copy-1 " + source + " " + done + " " + recordsEnd + " " + appendTime + " " + shiftedFrom
                        + (syncedMillis == 0 ? "" : " " + syncedMillis));
    }

    /** After a batch of records has gone from one offset to the other. */
    Checkpoint copied(StoredBatch batch, long sourceOffset, long targetOffset) {
        return copied(new StoredLogs.Copied(targetOffset, sourceOffset, batch.count(), batch.appendTime()));
    }

    Checkpoint copied(StoredLogs.Copied batch) {
        long end = batch.sourceOffset() + batch.count();
        return new Checkpoint(
                source,
                batch.offset() + batch.count(),
                Math.max(done, end),
                end,
                batch.appendTime(),
                batch.sourceOffset() == batch.offset() ? shiftedFrom : Math.min(shiftedFrom, batch.sourceOffset()),
                syncedMillis);
    }

    /** For a log that has inherited the source's records below an offset. Their append time is unknown. */
    static Checkpoint attached(String source, long end) {
        return new Checkpoint(source, end, end, end, 0, Long.MAX_VALUE, 0);
    }

    Checkpoint endingAt(long offset) {
        return new Checkpoint(source, offset, done, recordsEnd, appendTime, shiftedFrom, syncedMillis);
    }

    Checkpoint doneTo(long sourceOffset) {
        return new Checkpoint(
                source, targetEnd, Math.max(done, sourceOffset), recordsEnd, appendTime, shiftedFrom, syncedMillis);
    }

    Checkpoint syncedAt(long millis) {
        return new Checkpoint(source, targetEnd, done, recordsEnd, appendTime, shiftedFrom, millis);
    }

    /** Whether some record has a higher offset than in the source. */
    public boolean shifted() {
        return shiftedFrom != Long.MAX_VALUE;
    }
}
