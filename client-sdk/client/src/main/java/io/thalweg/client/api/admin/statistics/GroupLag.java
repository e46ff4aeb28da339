package io.thalweg.client.api.admin.statistics;

import io.thalweg.client.api.admin.group.GroupState;
import java.util.List;

/**
 * How far a group is behind, in all partitions of the topics in which it has committed an offset or owns a partition.
 * In a partition without a committed offset, all records count.
 *
 * @param group its name
 * @param state what it is up to
 * @param members how many members it has
 * @param lag records that it has still to read, as far as known
 * @param unknownPartitions partitions that are missing in {@code lag}, because no leader answered
 * @param topics in order of name
 */
public record GroupLag(
        String group, GroupState state, int members, long lag, int unknownPartitions, List<TopicLag> topics) {

    /** Copies the list. */
    public GroupLag {
        topics = List.copyOf(topics);
    }
}
