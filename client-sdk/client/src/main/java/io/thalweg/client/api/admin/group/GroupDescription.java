package io.thalweg.client.api.admin.group;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.List;
import java.util.Map;

/**
 * A group with its members and committed offsets.
 *
 * @param group the group name
 * @param state the current state
 * @param coordinator the broker id of the coordinator
 * @param members the current members
 * @param committed committed offsets by partition
 */
public record GroupDescription(
        String group,
        GroupState state,
        int coordinator,
        List<GroupMember> members,
        Map<TopicPartition, CommittedOffset> committed) {
    public GroupDescription {
        members = List.copyOf(members);
        committed = Map.copyOf(committed);
    }
}
