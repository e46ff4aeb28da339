package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import org.jspecify.annotations.Nullable;

/**
 * Asks a leader about a consumer at this position. With an unset fence, it asks only for the partition's end.
 *
 * @param owner the Kafka client that has owned the partition for {@code ownedMillis} without a commit, or null
 */
public record FenceQuestion(
        Fence fence, long position, @Nullable Client owner, long ownedMillis) {

    /** All that a member's fetches have in common with its membership. */
    public record Client(String id, String host) {}

    /** What the leader has seen of the owner. */
    public enum Fetches {
        UNKNOWN,
        /** It has just asked for the end of the partition, and has fetched nothing before that end. */
        BEGAN_AT_END,
        BELOW_FENCE,
        PASSED_FENCE
    }

    /**
     * @param drained whether no record is left between the position and the fence
     * @param end of the partition's records; -1 if unknown
     */
    public record Answer(boolean drained, Fetches fetches, long end) {}
}
