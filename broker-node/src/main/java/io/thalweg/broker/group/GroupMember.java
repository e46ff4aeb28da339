package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A member as it is stored: immutable, one row of the coordinator's table. Invariant: {@code assigned} and
 * {@code revoking} have no partition in common, and no partition is in either of two members of a group.
 *
 * @param staticId a name that survives restarts of the process, or empty
 * @param epoch grows with each assignment; commits carry it
 * @param assigned what the member owns since {@code epoch}, with the epoch at which it was given each
 * @param revoking what it owned before and may still be processing until it confirms {@code epoch}
 * @param revokedEpochs of a heartbeat member, when it had each of {@code revoking}; empty for one with a stream
 */
public record GroupMember(
        MemberId id,
        String staticId,
        MemberOrigin origin,
        TopicSubscription subscription,
        long epoch,
        SortedMap<PartitionId, Long> assigned,
        Set<PartitionId> revoking,
        Map<PartitionId, EpochRange> revokedEpochs) {

    public GroupMember {
        Objects.requireNonNull(id);
        Objects.requireNonNull(staticId);
        Objects.requireNonNull(origin);
        Objects.requireNonNull(subscription);
        assigned = Collections.unmodifiableSortedMap(sorted(assigned));
        revoking = Collections.unmodifiableSet(new LinkedHashSet<>(revoking));
        revokedEpochs = Map.copyOf(revokedEpochs);
    }

    /** A member with a stream, or one that has nothing to give up. */
    public GroupMember(
            MemberId id,
            String staticId,
            MemberOrigin origin,
            TopicSubscription subscription,
            long epoch,
            SortedMap<PartitionId, Long> assigned,
            Set<PartitionId> revoking) {
        this(id, staticId, origin, subscription, epoch, assigned, revoking, Map.of());
    }

    static GroupMember joining(MemberId id, String staticId, MemberOrigin origin, TopicSubscription subscription) {
        return new GroupMember(id, staticId, origin, subscription, 0, sorted(Map.of()), Set.of());
    }

    /** Whether the member has told that it acts on its current assignment; one with nothing to give up always has. */
    boolean confirmed() {
        return revoking.isEmpty();
    }

    /**
     * Whether the member must confirm an empty assignment of epoch 0 before it gets partitions. Every other member has
     * a higher epoch from the decision in which it joins. Coordinators before 0.6.0 just assign partitions to it.
     */
    boolean isOnProbation() {
        return epoch == 0 && !origin.sendsHeartbeats();
    }

    /** The topics that it subscribes to and may read. */
    List<TopicShape> wanted(Collection<TopicShape> catalog, ReadRights rights) {
        return subscription.resolve(catalog).stream()
                .filter(topic -> rights.mayRead(origin.user(), origin.roles(), topic.name()))
                .toList();
    }

    /** Whether nobody else may be given the partition: the member has it, or may still be processing it. */
    boolean holds(PartitionId partition) {
        return assigned.containsKey(partition) || revoking.contains(partition);
    }

    /** A commit of this partition under that epoch is from the present owner, not from an earlier life. */
    boolean mayCommit(PartitionId partition, long commitEpoch) {
        if (commitEpoch > epoch) {
            return false;
        }
        Long since = assigned.get(partition);
        return since != null ? commitEpoch >= since : revoking.contains(partition);
    }

    GroupMember withAssignment(SortedMap<PartitionId, Long> newAssigned, Set<PartitionId> newRevoking) {
        Map<PartitionId, EpochRange> epochs = new HashMap<>(revokedEpochs);
        assigned.forEach((partition, since) -> {
            if (origin.sendsHeartbeats() && newRevoking.contains(partition)) {
                epochs.put(partition, new EpochRange(since, epoch));
            }
        });
        return new GroupMember(id, staticId, origin, subscription, epoch + 1, newAssigned, newRevoking, epochs);
    }

    /**
     * The member without what it has of other topics, under a new epoch; the member itself if there is no such thing.
     */
    GroupMember withTopics(Set<TopicId> topics) {
        if (assigned.keySet().stream().allMatch(partition -> topics.contains(partition.topic()))) {
            return this;
        }
        SortedMap<PartitionId, Long> kept = sorted(assigned);
        Set<PartitionId> lost = new LinkedHashSet<>(revoking);
        for (PartitionId partition : assigned.keySet()) {
            if (!topics.contains(partition.topic())) {
                kept.remove(partition);
                lost.add(partition);
            }
        }
        return withAssignment(kept, lost);
    }

    GroupMember withRevoked() {
        return new GroupMember(id, staticId, origin, subscription, epoch, assigned, Set.of());
    }

    /**
     * The heartbeat member without the revoked partitions that it has given up for certain. Its assignment can change
     * several times between two heartbeats, and it reports only what it has finished taking. So a partition is free if
     * the member has not come as far as the assignment that gave it, or reports without it after the one that took it.
     *
     * @param shownEpoch of the last answer that the member has read
     * @param owned null if it did not report
     */
    GroupMember withReport(long shownEpoch, @Nullable Set<PartitionId> owned) {
        Set<PartitionId> still = new LinkedHashSet<>(revoking);
        revokedEpochs.forEach((partition, had) -> {
            if (shownEpoch < had.first() || shownEpoch > had.last() && owned != null && !owned.contains(partition)) {
                still.remove(partition);
            }
        });
        Map<PartitionId, EpochRange> epochs = new HashMap<>(revokedEpochs);
        epochs.keySet().retainAll(still);
        return new GroupMember(id, staticId, origin, subscription, epoch, assigned, still, epochs);
    }

    GroupMember rejoined(MemberOrigin newOrigin, TopicSubscription newSubscription) {
        Map<PartitionId, EpochRange> epochs = newOrigin.sendsHeartbeats() ? revokedEpochs : Map.of();
        return new GroupMember(id, staticId, newOrigin, newSubscription, epoch, assigned, revoking, epochs);
    }

    /** The same partitions under a new id: a static member that came back as another process. */
    GroupMember takenOverBy(MemberId newId, MemberOrigin newOrigin, TopicSubscription newSubscription) {
        return new GroupMember(newId, staticId, newOrigin, newSubscription, epoch, assigned, Set.of());
    }

    static SortedMap<PartitionId, Long> sorted(Map<PartitionId, Long> partitions) {
        SortedMap<PartitionId, Long> sorted = new TreeMap<>(PartitionOrder.BY_TOPIC_AND_INDEX);
        sorted.putAll(partitions);
        return sorted;
    }
}
