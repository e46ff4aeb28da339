package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.metadata.command.GrowthChange.FenceProposal;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records of moved keys below a partition's fence. After a split, the leader accepts batches of the former
 * count until the producers seem to have learned the new one. It then <i>seals</i> the log against them, and proposes
 * the fence when all that it has accepted is committed. A new leader that finds no fence starts again, which is safe
 * because the children are still closed. Times decide only how many batches are rejected. Pure.
 */
final class KeyFence {
    static final long MIN_OPEN_MILLIS = 2_000;
    /** If all known writers state their counts, and so lose nothing by a rejection. Idle ones reload meanwhile. */
    static final long BRIEF_OPEN_MILLIS = 500;
    /** Longer than a closed child delays a batch, because stale batches can wait behind that one. */
    static final long QUIET_MILLIS = 1_500;

    static final long MAX_OPEN_MILLIS = 10_000;
    private static final long RETRY_MILLIS = 1_000;
    private static final long NONE = -1;

    /** Batches of a lower partition count are stale. */
    private int count;

    private boolean closed;
    private boolean seenStated;
    private boolean seenUnstated;
    private @Nullable Switch pending;

    /** The split that waits for this partition's fence. */
    private static final class Switch {
        private final int parent;
        private final Split split;
        /** Whether the leader was accepting batches before the split, so that it knows the writers. */
        private boolean knowsWriters;

        private long epoch = NONE;
        private long beganMillis;
        private long staleMillis;
        private long sealedEnd = NONE;
        private long proposeMillis;

        Switch(int parent, Split split, boolean knowsWriters) {
            this.knowsWriters = knowsWriters;
            this.parent = parent;
            this.split = split;
        }
    }

    void onTopic(Topic topic, int partition) {
        TopicGrowth growth = topic.growth();
        Split split = growth.unfencedSplitOf(partition);
        boolean ordered = topic.config().keyOrder() || topic.config().keyIndex();
        count = split != null || (ordered && growth.grownIndex() > 0)
                ? topic.partitions().size()
                : 0;
        closed = growth.isClosed(partition);
        if (split == null || closed) {
            pending = null;
        } else if (pending == null || pending.split.formerCount() != split.formerCount()) {
            pending = new Switch(partition, split, seenStated);
        }
    }

    boolean isSwitching() {
        return pending != null;
    }

    /** Returns why the batch must not be appended, or null. */
    @Nullable
    Rejection refusal(RecordBatch batch, KeyClaim claim, long nowMillis) {
        int placedBy = claim.count();
        if (placedBy > 0 && !batch.isControl()) {
            seenStated |= claim.stated();
            seenUnstated |= !claim.stated();
        }
        if ((!closed && (placedBy <= 0 || placedBy >= count)) || batch.isCopy() || batch.isControl()) {
            return null;
        }
        if (!closed && (pending == null || placedBy < pending.split.formerCount())) {
            return new Rejection.PartitionsChanged(count);
        }
        if (pending == null || pending.sealedEnd != NONE) {
            // The rejection is not final before the fence is stored, because the next leader may accept the batch.
            return new Rejection.Overloaded();
        }
        if (!claim.stated()) {
            pending.staleMillis = nowMillis;
        }
        return null;
    }

    /**
     * Returns the fence if it is to be proposed.
     *
     * @param live with every batch that was appended
     * @param holdsAppends whether the replica may hold accepted batches outside its log, as in a hand-off
     * @param published possibly older, and of the same time as {@code recordsEnd}
     */
    @Nullable
    FenceProposal onTick(
            ReplicaPositions live, boolean holdsAppends, ReplicaPositions published, long recordsEnd, long nowMillis) {
        Switch current = pending;
        if (current == null) {
            return null;
        }
        if (!live.role().leads()) {
            current.knowsWriters = false;
            return null;
        }
        if (current.epoch != live.leaderEpoch().value()) {
            current.knowsWriters &= current.epoch == NONE;
            current.epoch = live.leaderEpoch().value();
            current.beganMillis = nowMillis;
            current.staleMillis = nowMillis;
            current.proposeMillis = nowMillis;
            current.sealedEnd = NONE;
        }
        long openMillis = nowMillis - current.beganMillis;
        boolean quiet = current.knowsWriters && !seenUnstated
                ? openMillis >= BRIEF_OPEN_MILLIS
                : openMillis >= MIN_OPEN_MILLIS && nowMillis - current.staleMillis >= QUIET_MILLIS;
        if (current.sealedEnd == NONE && !holdsAppends && (quiet || openMillis >= MAX_OPEN_MILLIS)) {
            current.sealedEnd = live.logEnd();
        }
        if (current.sealedEnd == NONE
                || !published.servesLatest()
                || published.highWatermark() < current.sealedEnd
                || nowMillis < current.proposeMillis) {
            return null;
        }
        current.proposeMillis = nowMillis + RETRY_MILLIS;
        // The cursor of a key's watch can be at the high watermark, and continues in the child.
        long fence = current.split.gapped() ? published.highWatermark() : recordsEnd;
        return new FenceProposal(current.parent, live.leaderEpoch(), current.split.formerCount(), fence);
    }
}
