package io.thalweg.metadata.model;

/** A partition of a topic; {@code index} counts from 0. */
public record PartitionId(TopicId topic, int index) implements Comparable<PartitionId> {

    /** Throws {@code IllegalArgumentException} if {@code index} is negative. */
    public PartitionId {
        Require.atLeast(index, 0, "partition index");
    }

    /** Keeps hash tables fast when a request has many ids with the same hash code. */
    @Override
    public int compareTo(PartitionId other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(index, other.index);
    }

    @Override
    public String toString() {
        return topic + "-" + index;
    }
}
