package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.TopicPartition;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Commits the progress of a listener. Called by the polling thread. */
interface Committer {
    /** Whether the commit interval has passed. */
    boolean isDue();

    /** Starts the periodic commit. */
    void commit();

    /** Starts the last commit of partitions that are drained, and not dropped yet. */
    CompletableFuture<Void> commitRevoked(Set<TopicPartition> partitions);

    /** Other members may commit for these partitions. */
    void forget(Set<TopicPartition> partitions);
}
