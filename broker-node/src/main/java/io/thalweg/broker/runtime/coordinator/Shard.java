package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The state of one feature in a coordinator partition, for one {@link Term}. The partition restores the rows, starts
 * the shard, passes events and requests to it, and finally stops it, all on the partition's loop.
 */
public interface Shard {
    /** Whether the row with this key belongs to the shard. */
    boolean owns(byte[] key);

    /** Receives the shard's committed rows in the order of their keys. */
    void restore(byte[] key, byte[] value);

    /** The rows of all shards are restored, and decisions may be submitted. */
    default void start() {}

    /** Called after the start, and when topics or access rights change. */
    default void onTopics(List<TopicShape> topics, Set<TopicId> deleted) {}

    /** Called at least once a second. While the disk accepts no append, only if the shard has work in progress. */
    void onTick();

    /** Whether the next tick should come within a tenth of a second. */
    default boolean needsNextTick() {
        return false;
    }

    /** Whether the shard has work in progress that must be finished even on a nearly full disk. */
    default boolean needsReserve() {
        return false;
    }

    /** The term has ended, and its open requests have failed. */
    default void stop() {}

    /** The first of the shards that meets a condition; null if none does. */
    static @Nullable Shard first(Iterable<Shard> shards, Predicate<Shard> condition) {
        for (Shard shard : shards) {
            if (condition.test(shard)) {
                return shard;
            }
        }
        return null;
    }
}
