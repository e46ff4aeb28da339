package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import org.jspecify.annotations.Nullable;

/**
 * Asks a leader about a consumer at this position.
 *
 * @param clientId of the consumer, if its requests are of interest
 */
public record FenceQuestion(
        Fence fence, long position, @Nullable String clientId) {

    /**
     * @param drained whether no record is left between the position and the fence
     * @param readsBelow whether a client with that id may still be processing records from below the fence
     * @param end of the partition's records, and at most its last stable offset
     */
    public record Answer(boolean drained, boolean readsBelow, long start, long end) {}

    /** Asks only where the partition starts and ends. */
    public static FenceQuestion bounds(PartitionId partition) {
        return new FenceQuestion(new Fence(partition, Split.UNSET), 0, null);
    }

    /** Has the replicas give this offset to the client if it asks for the end of the partition. */
    public static FenceQuestion handOver(PartitionId partition, long offset, String clientId) {
        return new FenceQuestion(new Fence(partition, Split.UNSET), offset, clientId);
    }

    public boolean isHandOver() {
        return !fence.isSet() && clientId != null;
    }
}
