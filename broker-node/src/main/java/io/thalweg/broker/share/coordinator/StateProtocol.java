package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.PartitionLimits;
import io.thalweg.broker.share.QueueHolds;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which partition leaders take over and write states.
 *
 * <p>When the pages reach their limit, the owners of large groups are told to keep only a few records unfinished.
 * Writes in flight can exceed the limit. At twice the limit, such an owner that still adds more records is fenced, and
 * learns of the limit with its next take-over. A write that does not advance the read position is never refused for its
 * size.
 */
final class StateProtocol {
    /** A group may have this many bytes of pages even if the memory for queues is full. */
    private static final int MIN_PAGE_BYTES = 64 << 10;

    /** The rows of a larger call may be split into several batches. */
    static final long MAX_ATOMIC_BYTES = 14 << 20;

    private static final ShareWriteResult FENCED = new ShareWriteResult.Fenced();

    private final ShareTable table;
    /** Owners with a lower epoch may rely on writes that a forced recovery has lost. */
    private long minOwnerEpoch;

    private final Map<TopicId, TopicShape> catalog = new HashMap<>();

    @Nullable
    ExpiryObserver observer;

    StateProtocol(ShareTable table) {
        this.table = table;
    }

    void onCatalog(List<TopicShape> topics) {
        catalog.clear();
        topics.forEach(topic -> catalog.put(topic.id(), topic));
    }

    /** A partition that the coordinator does not know yet may be a child. */
    private boolean isHeld(ShareGroup group, PartitionId partition) {
        TopicShape topic = group.settings().orderedByKey() ? catalog.get(partition.topic()) : null;
        return topic != null
                && (partition.index() >= topic.partitions()
                        || QueueHolds.of(topic, partition.index(), group.settings(), group::startOffset) != null);
    }

    void onRecovery(long recoveryEpoch) {
        minOwnerEpoch = Math.max(minOwnerEpoch, ShareTable.epochFloor(recoveryEpoch));
        table.issueEpochsAbove(minOwnerEpoch);
    }

    ShareState takeOver(ShareKey key, long leaderEpoch) {
        ShareGroup group = table.require(key.group());
        StoredState known = group.states.get(key.partition());
        if (known == null) {
            table.requireRoomForStates(group.id, 1);
        } else if (leaderEpoch < known.head.leaderEpoch()) {
            throw new ShareException(
                    ShareError.NOT_LEADER,
                    "Leader epoch " + leaderEpoch + " of " + key.partition() + " was replaced by epoch "
                            + known.head.leaderEpoch() + ".");
        }
        long epoch = table.nextEpoch();
        StateHead head = known == null
                ? StateHead.at(epoch, leaderEpoch, StateHead.NO_POSITION)
                : known.head.takenOver(epoch, leaderEpoch);
        StoredState state = table.put(group, key.partition(), head);
        return new ShareState(
                head.stateEpoch(),
                head.ownerEpoch(),
                head.hasPosition() ? OptionalLong.of(head.readPosition()) : OptionalLong.empty(),
                new TreeMap<>(state.pages),
                group.settings(),
                isFull(group.id),
                isHeld(group, key.partition()));
    }

    List<ShareWriteResult> write(List<ShareWrite> writes) {
        long bytes = 0;
        for (ShareWrite write : writes) {
            bytes += sizeBytes(write) + observe(write);
        }
        List<ShareWriteResult> results = new ArrayList<>(writes.size());
        for (ShareWrite write : writes) {
            results.add(write(write, bytes <= MAX_ATOMIC_BYTES));
        }
        return results;
    }

    /** Adds the observer's rows, and returns an upper bound of their bytes in a batch. */
    private long observe(ShareWrite write) {
        ShareGroup group = table.find(write.key().group());
        StoredState state = group == null ? null : group.states.get(write.key().partition());
        if (observer == null || state == null || isStale(write, state.head) || !write.expiresRecords(state.pages)) {
            return 0;
        }
        long bytes = 0;
        for (Row row : observer.beforeExpiry(write.key(), state.head.startOffset())) {
            table.addRow(row);
            bytes += ShareRows.headRowBytes(row.key()) + (row.value() == null ? 0 : row.value().length);
        }
        return bytes;
    }

    /** An upper bound of the bytes that the rows of a write take in a batch. */
    private long sizeBytes(ShareWrite write) {
        ShareGroup group = table.find(write.key().group());
        StoredState state = group == null ? null : group.states.get(write.key().partition());
        if (state == null) {
            return 0;
        }
        long bytes = ShareRows.headRowBytes(state.key);
        for (byte[] page : write.pages().values()) {
            bytes += ShareRows.pageRowBytes(state.key, page);
        }
        return bytes;
    }

    private ShareWriteResult write(ShareWrite write, boolean atomic) {
        ShareGroup group = table.find(write.key().group());
        StoredState state = group == null ? null : group.states.get(write.key().partition());
        if (group == null || state == null || isStale(write, state.head) || overfills(write, state)) {
            return FENCED;
        }
        if (state.head.isChangedBy(write)) {
            group.idleMillis = 0;
            if (!atomic) {
                table.markIncomplete(state);
            }
            write.pages().forEach((number, content) -> table.putPage(state, number, content));
            // Stored even if all pages are unchanged: its sequence must fence a delayed write after a failover too.
            table.put(state, state.head.after(write));
        } else {
            state.head = state.head.after(write);
        }
        return new ShareWriteResult.Stored(group.settings(), isFull(group.id), isHeld(group, state.partition));
    }

    private boolean isStale(ShareWrite write, StateHead head) {
        return write.stateEpoch() != head.stateEpoch()
                || write.ownerEpoch() != head.ownerEpoch()
                || write.ownerEpoch() < minOwnerEpoch
                || write.sequence() < head.sequence();
    }

    private boolean overfills(ShareWrite write, StoredState state) {
        return table.pageBytes() >= 2 * table.limits.maxPageBytes()
                && isFull(state.group)
                && write.readPosition() > state.head.readPosition()
                && write.unfinished() > PartitionLimits.DEFAULT.maxUnfinishedWhenFull()
                && state.growth(write.pages()) > 0;
    }

    private boolean isFull(GroupId group) {
        long bytes = table.pageBytes(group);
        return exceeds(bytes, table.limits.maxPageBytes()) || (table.budget.isFull() && bytes >= MIN_PAGE_BYTES);
    }

    /** Beyond the limit, a group may still have an eighth of what is left of three times the limit. */
    private boolean exceeds(long groupBytes, long limit) {
        return table.pageBytes() >= limit && groupBytes >= (3 * limit - table.pageBytes()) / 8;
    }
}
