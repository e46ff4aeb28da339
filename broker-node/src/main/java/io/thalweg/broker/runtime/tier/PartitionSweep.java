package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The deletions of one led partition, in one leader epoch. For one thread at a time.
 *
 * <p>When the root's start rises, only the expired objects are listed. The whole prefix is listed at the start of the
 * epoch, after a failed upload, and once a week. If that finds objects that may still be committed, it is repeated once
 * when the root has reached their version.
 */
final class PartitionSweep {

    private final LeaderEpoch epoch;
    private final SweepTimer timer;

    /** The root's start when the last listing of expired objects began. */
    private long sweptTo;

    private @Nullable String expiredAfterKey;
    private @Nullable String afterKey;
    private boolean repeating;

    /** The highest version that a listing had to spare; 0 for none. */
    private long awaitedVersion;

    private long awaitedSinceIndex;

    PartitionSweep(Partition partition, boolean uploads, long passMillis, long nowMillis) {
        epoch = partition.leaderEpoch();
        timer = new SweepTimer(passMillis, TierSweeper.PERIOD_PASSES);
        sweptTo = partition.tier().startOffset();
        if (!uploads && partition.tier().version() == 0) {
            timer.take(nowMillis);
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
        if (expiredAfterKey == null && sweptTo < partition.tier().startOffset()) {
            sweptTo = partition.tier().startOffset();
            expiredAfterKey = "";
        }
        if (expiredAfterKey == null) {
            return false;
        }
        expiredAfterKey = step.garbage()
                .sweepExpired(partition.uid(), partition.tier(), expiredAfterKey)
                .afterKey();
        return true;
    }

    /** Handles one page of the whole prefix, and returns whether one was due. */
    boolean sweepAll(SweepStep step, Partition partition) {
        long version = partition.tier().version();
        if (afterKey == null) {
            boolean decided = awaitedVersion > 0 && awaitedVersion <= version;
            repeating = !timer.take(step.nowMillis());
            if (repeating && !decided) {
                return false;
            }
            awaitedVersion = decided ? 0 : awaitedVersion;
            afterKey = "";
        }
        TierGarbage.Progress progress = step.garbage().sweep(partition.uid(), partition.tier(), afterKey);
        afterKey = progress.afterKey();
        if (!repeating && progress.maxVersion() > version) {
            awaitedVersion =
                    Math.max(awaitedVersion, Math.min(progress.maxVersion(), currentVersion(step, partition) + 1));
            awaitedSinceIndex = step.current().index();
        }
        return true;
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
