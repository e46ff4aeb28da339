package io.thalweg.cli.copy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.metadata.model.LostNumbers;
import java.time.Duration;
import java.util.List;

/**
 * Ends a copy with a gap over the offsets that its lost source may have issued. A repetition completes or extends the
 * gap, until an application has written.
 *
 * @param nowMillis the gap's append time. Without one, retention could move the log start past consumers at once
 */
public record FinalGap(StoredLogs logs, long nowMillis) {
    private static final int MAX_WAITS = 60;
    private static final Duration WAIT = Duration.ofMillis(500);

    /**
     * Returns false if an application has written to a log without a gap.
     *
     * @param knownEnd an end offset that the source had at the beginning of the lost time
     */
    public boolean append(LogName log, long knownEnd, LostNumbers lost) {
        long to = knownEnd + lost.offsets();
        for (int waits = 0; waits < MAX_WAITS; ) {
            ListedOffset ends = logs.ends(log);
            if (ends.highWatermark() >= to) {
                return true;
            }
            if (ends.highWatermark() < ends.logEnd()) {
                logs.awaitCommit(log, ends.logEnd() - 1, WAIT);
                waits++;
            } else if (isInUse(log, ends)) {
                return ends.logEnd() - knownEnd >= LostNumbers.MIN_OFFSETS;
            } else {
                try {
                    if (logs.append(log, ends.logEnd(), log.topicId(), List.of(), to, nowMillis)
                                    .logEnd()
                            >= to) {
                        return true;
                    }
                } catch (ThalwegException e) {
                    if (e.reason() != ErrorReason.LOG_END_MISMATCH) {
                        throw e;
                    }
                    waits++;
                }
            }
        }
        throw RetryNotes.Side.TARGET.failure(ErrorReason.TIMED_OUT, log + " of the target has not committed its gap");
    }

    /** A copy has no transactions, and each of its batches has a source offset. */
    private boolean isInUse(LogName log, ListedOffset ends) {
        if (ends.offset() < ends.highWatermark()) {
            return true;
        }
        long last = ends.logEnd() - 1;
        List<StoredBatch> batches = last < ends.logStart() ? List.of() : logs.read(log, last, -1, 1);
        return batches.stream().anyMatch(batch -> !batch.control() && batch.sourceOffset() < 0);
    }
}
