package io.thalweg.broker.kafka.share;

import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.metadata.model.PartitionId;
import thalweg.shaded.kafka.common.Uuid;

/** A partition as a request names it. It need not exist. */
record NamedPartition(Uuid topic, int index) implements Comparable<NamedPartition> {

    @Override
    public int compareTo(NamedPartition other) {
        int order = topic.compareTo(other.topic);
        return order != 0 ? order : Integer.compare(index, other.index);
    }

    /** Requires an index that is not negative. */
    PartitionId id() {
        return new PartitionId(KafkaIds.topicId(topic), index);
    }
}
