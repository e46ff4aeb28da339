package io.thalweg.broker.runtime.tier;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionUid;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the segments of deleted topics. The active broker with the lowest id lists the bucket when it takes that
 * role, after each deletion, and once a day. So does a broker that stands in for it. For one thread at a time.
 */
final class DeletedTopicSweep {

    private final BrokerId self;
    private final SweepTimer timer;
    private long deletedPartitions;
    private Set<PartitionUid> origins = Set.of();
    private @Nullable String afterKey;

    DeletedTopicSweep(BrokerId self, long passMillis) {
        this.self = self;
        this.timer = new SweepTimer(passMillis, TierSweeper.PERIOD_PASSES / 7);
    }

    /** Returns whether work is left. */
    boolean run(SweepStep step, boolean standsIn) {
        ClusterImage safe = step.safe();
        long deleted = Math.min(countDeleted(safe), countDeleted(step.kept()));
        if (deleted != deletedPartitions) {
            deletedPartitions = deleted;
            timer.trigger();
        }
        if (deleted == 0
                || (!standsIn
                        && step.current().brokers().stream()
                                .anyMatch(other -> other.active() && other.id().compareTo(self) < 0))) {
            return false;
        }
        Set<PartitionUid> spared = origins;
        origins = step.garbage().heirs().keySet();
        if (!origins.containsAll(spared)) {
            timer.trigger();
        }
        if (afterKey == null && timer.take(step.nowMillis())) {
            afterKey = "";
        }
        if (afterKey != null) {
            afterKey = step.garbage().sweepDeleted(safe, step.kept(), afterKey);
        }
        return afterKey != null;
    }

    private static long countDeleted(ClusterImage image) {
        return image.counters().nextPartitionUid() - 1L - image.partitions().size();
    }
}
