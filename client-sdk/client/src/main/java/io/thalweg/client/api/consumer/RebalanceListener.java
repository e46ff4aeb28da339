package io.thalweg.client.api.consumer;

import io.thalweg.client.api.TopicPartition;
import java.util.Set;

/**
 * A callback for changes to a consumer's assignment. It runs on the thread that calls {@code poll}, {@code unsubscribe}
 * or {@code close}, and may use the consumer, for example to commit.
 */
public interface RebalanceListener {
    /**
     * Called when these partitions are added to the assignment. The consumer starts at their committed offsets, unless
     * this method seeks to another position.
     */
    default void onAssigned(Set<TopicPartition> partitions) {}

    /**
     * Called before these partitions are removed from the assignment. The member still owns them, so it can finish
     * processing and commit. During {@code close} and {@code unsubscribe}, {@code commit()} excludes the records of the
     * last poll, because their processing may have failed. To include them, commit explicit offsets.
     */
    default void onRevoked(Set<TopicPartition> partitions) {}

    /**
     * Called when the membership has ended, and other members may already own these partitions. Commits for them are
     * rejected, so discard their pending work. The next {@code poll} rejoins the group, or throws if it cannot.
     */
    default void onLost(Set<TopicPartition> partitions) {}
}
