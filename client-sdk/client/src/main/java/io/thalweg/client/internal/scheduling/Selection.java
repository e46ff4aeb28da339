package io.thalweg.client.internal.scheduling;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The tasks and offsets of one transaction. */
public final class Selection<T> {
    final List<Task<T>> tasks = new ArrayList<>();
    final Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
    final Map<TopicPartition, PartitionProgress> ownerships = new HashMap<>();

    Selection() {}

    /** Returns the tasks in the order in which they were staged. A batch is represented by its first task. */
    public List<Task<T>> tasks() {
        return tasks;
    }

    /** Returns the offsets that differ from the last commit. They include every partition that has a task. */
    public Map<TopicPartition, CommittedOffset> offsets() {
        return offsets;
    }

    /** Whether one of its partitions was dropped. The transaction must then not commit. */
    public boolean isAbandoned() {
        return ownerships.values().stream().anyMatch(progress -> progress.dropped);
    }
}
