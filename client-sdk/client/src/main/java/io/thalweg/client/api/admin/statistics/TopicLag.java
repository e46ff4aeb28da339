package io.thalweg.client.api.admin.statistics;

import java.util.List;

/**
 * The lag of a group in one topic.
 *
 * @param topic the topic name
 * @param lag the number of unread records in the partitions whose lag is known
 * @param unknownPartitions the number of partitions excluded from {@code lag} because no leader responded
 * @param partitions the lag per partition, in ascending order; empty without {@link LagQuery#withPartitions}
 */
public record TopicLag(String topic, long lag, int unknownPartitions, List<PartitionLag> partitions) {

    /** Copies the list. */
    public TopicLag {
        partitions = List.copyOf(partitions);
    }
}
