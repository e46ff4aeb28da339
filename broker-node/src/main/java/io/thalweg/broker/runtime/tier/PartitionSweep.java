package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of one led partition, in one leader epoch. For one thread at a time.
 *
 * <p>When the root's start rises, only the expired objects are listed. The whole prefix is listed at the start of the
 * epoch, after a failed upload, and once a day, or once a week if the root is empty. If that finds objects that may
 * still be committed, it is repeated once when the root has reached their version. If it finds garbage that is kept for
 * an undo, it is repeated when the oldest catalog has caught up.
 *
 * <p>Only the daily listing includes the middle of a long prefix, so the cost of the others does not grow with the
 * partition.
 */
final class PartitionSweep {

    private final LeaderEpoch epoch;
    private final SweepTimer timer;
    private final DamageScan scan;

    /** The root's start when the last listing of expired objects began. */
    private long sweptTo;

    private @Nullable String expiredAfterKey;
    private @Nullable String afterKey;
    private boolean repeating;
    private boolean daily;
    private boolean skipped;

    /** The highest version that a listing had to spare; 0 for none. */
    private long awaitedVersion;

    private long awaitedSinceIndex;

    /** The version that the kept root must reach before the next listing for deferred garbage. */
    private long deferredVersion = Long.MAX_VALUE;

    PartitionSweep(Partition partition, boolean uploads, long passMillis, SweepStep step) {
        epoch = partition.leaderEpoch();
        timer = new SweepTimer(passMillis, TierSweeper.PERIOD_PASSES);
        scan = new DamageScan(partition, passMillis, step.nowMillis());
        sweptTo = expiredTo(step, partition);
        if (!uploads && partition.tier().version() == 0) {
            timer.take(step.nowMillis());
        }
    }

    boolean isCurrent(@Nullable Partition partition) {
        return partition != null && partition.leaderEpoch().equals(epoch);
    }

    void uploadFailed() {
        timer.trigger();
    }

    /** Handles one page of expired objects, and returns whether one was due. */
    boolean sweepExpired(SweepStep step, Partition partition) {
        if (expiredAfterKey == null && sweptTo < expiredTo(step, partition)) {
            sweptTo = expiredTo(step, partition);
            expiredAfterKey = "";
        }
        if (expiredAfterKey == null) {
            return false;
        }
        TierGarbage.Progress progress = step.garbage()
                .sweepExpired(partition.uid(), partition.tier(), step.keptRoot(partition.uid()), expiredAfterKey);
        expiredAfterKey = progress.afterKey();
        defer(progress, step, partition);
        return true;
    }

    private static long expiredTo(SweepStep step, Partition partition) {
        return Math.min(
                partition.tier().startOffset(), step.keptRoot(partition.uid()).startOffset());
    }

    private void defer(TierGarbage.Progress progress, SweepStep step, Partition partition) {
        if (progress.deferred()) {
            long kept = step.keptRoot(partition.uid()).version();
            deferredVersion =
                    Math.min(deferredVersion, Math.max(partition.tier().version(), kept + 1));
        }
    }

    DamageScan scan() {
        return scan;
    }

    /** Handles one page of the whole prefix, and returns whether one was due. */
    boolean sweepAll(SweepStep step, Partition partition) {
        long version = partition.tier().version();
        TierRoot kept = step.keptRoot(partition.uid());
        if (afterKey == null) {
            boolean decided = awaitedVersion > 0 && awaitedVersion <= version;
            repeating = !timer.take(step.nowMillis());
            if (repeating && !decided && kept.version() < deferredVersion && !scan.isDue(step, partition)) {
                return scan.recheck(step, partition);
            }
            deferredVersion = Long.MAX_VALUE;
            awaitedVersion = decided ? 0 : awaitedVersion;
            daily = scan.isDue(step, partition);
            skipped = false;
            afterKey = "";
        }
        TierGarbage.Progress progress = step.garbage().sweep(partition.uid(), partition.tier(), kept, afterKey);
        scan.compare(step, partition, afterKey, progress);
        continueAfter(progress.afterKey(), step, partition);
        defer(progress, step, partition);
        if (progress.undecided() && scan.damage() == null) {
            // The scan could read the directories, so the fault was transient.
            timer.repeatSoon(step.nowMillis());
        }
        if (!repeating && progress.maxVersion() > version) {
            awaitedVersion =
                    Math.max(awaitedVersion, Math.min(progress.maxVersion(), currentVersion(step, partition) + 1));
            awaitedSinceIndex = step.current().index();
        }
        return true;
    }

    /** @param lastKey null at the end of the prefix */
    private void continueAfter(@Nullable String lastKey, SweepStep step, Partition partition) {
        afterKey = lastKey == null || daily
                ? lastKey
                : step.garbage().skipMiddle(partition.uid(), partition.tier(), lastKey);
        skipped |= !Objects.equals(afterKey, lastKey);
        if (afterKey == null && !skipped) {
            scan.onCompleteListing(step.nowMillis());
        }
    }

    /** Whether spared objects have had time to be committed, and only a commit without segments can free them. */
    boolean takeCommitRequest(SweepStep step, Partition partition) {
        if (step.safe().index() <= awaitedSinceIndex || awaitedVersion <= currentVersion(step, partition)) {
            return false;
        }
        awaitedSinceIndex = step.current().index();
        return true;
    }

    private static long currentVersion(SweepStep step, Partition partition) {
        return Objects.requireNonNullElse(step.current().partition(partition.uid()), partition)
                .tier()
                .version();
    }
}
