package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupRejection.Reason;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Which positions of a commit a group takes, at one look-up for each. Pure. */
final class OffsetCommitRule {
    private final ConsumerGroup group;
    private final Map<TopicId, TopicShape> catalog;

    OffsetCommitRule(ConsumerGroup group, Map<TopicId, TopicShape> catalog) {
        this.group = group;
        this.catalog = catalog;
    }

    /**
     * Why none of the positions is taken, or null.
     *
     * @param memberId null for a commit from outside, whose partitions the caller has looked up
     */
    @Nullable
    GroupRejection refusal(@Nullable MemberId memberId, long memberEpoch, Collection<PartitionId> partitions) {
        if (memberId == null) {
            int members = group.members().size();
            return members == 0 ? null : GroupRejection.notEmpty(group.id(), members);
        }
        GroupMember member = group.member(memberId);
        if (member == null) {
            return GroupRejection.unknownMember(group.id(), memberId.value());
        }
        for (PartitionId partition : partitions) {
            if (!member.mayCommit(partition, memberEpoch)) {
                return notOwned(member, memberEpoch, partition);
            }
        }
        return null;
    }

    private GroupRejection notOwned(GroupMember member, long memberEpoch, PartitionId partition) {
        TopicShape topic = catalog.get(partition.topic());
        if (topic == null) {
            return GroupRejection.noTopic(partition.topic());
        }
        if (partition.index() >= topic.partitions()) {
            return GroupRejection.noPartition(topic, partition.index());
        }
        return new GroupRejection(
                Reason.FENCED_MEMBER,
                "partition " + partition.index() + " of topic " + topic.name() + " is not assigned to member "
                        + member.id() + " at epoch " + memberEpoch);
    }

    /**
     * The positions to store. A member that still held partitions of a topic when it was deleted may name them in its
     * last commit: they count for nobody, and the others count.
     */
    List<Map.Entry<PartitionId, CommittedOffset>> kept(
            @Nullable MemberId memberId, Map<PartitionId, CommittedOffset> offsets) {
        return offsets.entrySet().stream()
                .filter(entry ->
                        memberId == null || catalog.containsKey(entry.getKey().topic()))
                .toList();
    }
}
