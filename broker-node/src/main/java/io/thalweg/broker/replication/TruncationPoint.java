package io.thalweg.broker.replication;

import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.message.LeaderMessage;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Where a follower cuts a log that differs from its leader's: at the end of the largest epoch that both have with equal
 * history below it, whichever of the two ends is lower. If the leader's list names no such epoch, everything from its
 * oldest named epoch on goes; the next round then names older ones, so the rounds end.
 */
final class TruncationPoint {
    private TruncationPoint() {}

    /** The offset to cut at, at or below the follower's log end. */
    static long of(ReplicaLog log, LeaderMessage.Diverged diverged) {
        EpochList own = log.epochs();
        long leaderEnd = diverged.epochEnd();
        EpochOffset oldestNamed = null;
        for (EpochOffset start : diverged.entries()) {
            EpochOffset mine = own.find(start.epoch());
            if (mine != null && sameHistory(mine, start, own.oldest(), diverged.logStart())) {
                return Math.min(leaderEnd, own.endOf(start.epoch(), log.logEnd()));
            }
            leaderEnd = start.firstOffset();
            oldestNamed = start;
        }
        EpochOffset cut = oldestNamed == null ? own.oldest() : own.oldestFrom(oldestNamed.epoch());
        boolean more = diverged.entries().size() == LeaderMessage.Diverged.MAX_ENTRIES;
        if (more && cut != null) {
            return cut.firstOffset();
        }
        long end = cut == null ? log.logEnd() : cut.firstOffset();
        return boundary(log, Math.min(end, diverged.logStart()));
    }

    /**
     * The leader's epoch of the last batch below the follower's log start, if the follower needs it. A log that has no
     * committed batch and no epoch from below its start loses all its epochs in a truncation. A leader with a lower log
     * start could then match it only below its high watermark. Empty also if the leader lacks that batch.
     */
    static OptionalLong epochBelowStart(ReplicaLog log, LeaderMessage.Diverged diverged) {
        long start = log.logStart();
        EpochOffset oldest = log.epochs().oldest();
        boolean needed = oldest != null
                && oldest.firstOffset() == start
                && log.highWatermark() == start
                && diverged.logStart() < start;
        if (!needed || diverged.epochEnd() < start) {
            return OptionalLong.empty();
        }
        return diverged.entries().stream()
                .filter(entry -> entry.firstOffset() < start)
                .mapToLong(EpochOffset::epoch)
                .findFirst();
    }

    /** The leader's log start may lie inside a batch of this other history. */
    private static long boundary(ReplicaLog log, long offset) {
        EpochOffset inForce = log.epochs().inForceAt(offset);
        boolean known = offset <= log.logStart() || log.chainAt(offset).isPresent();
        return known || inForce == null ? offset : inForce.firstOffset();
    }

    /**
     * Entries that both begin where the epoch does must agree; one that stands for a trimmed log agrees by its epoch.
     */
    private static boolean sameHistory(
            EpochOffset mine, EpochOffset theirs, @Nullable EpochOffset myOldest, long leaderLogStart) {
        if (mine.firstOffset() == theirs.firstOffset()) {
            return mine.chain() == theirs.chain();
        }
        return mine.equals(myOldest) || theirs.firstOffset() <= leaderLogStart;
    }
}
