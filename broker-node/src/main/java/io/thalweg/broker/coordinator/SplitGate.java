package io.thalweg.broker.coordinator;

import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps each key's order across a growth of its topic. An added partition continues keys whose older records lie below
 * a fence in its parent, so a group or queue reads it only after it has passed the fences of all its ancestors. Pure.
 */
public final class SplitGate {

    /** @param offset {@link Split#UNSET} while the parent still accepts the moved keys */
    public record Fence(PartitionId parent, long offset) {
        public boolean isSet() {
            return offset != Split.UNSET;
        }
    }

    /** A partition that is not read until the fence is passed. */
    public record Hold(PartitionId partition, Fence fence) {}

    private SplitGate() {}

    /** The fences before a partition, oldest first. */
    public static List<Fence> fencesOf(TopicShape topic, int partition) {
        List<Fence> fences = new ArrayList<>();
        int child = partition;
        for (Split origin = topic.growth().originOf(child);
                origin != null;
                origin = topic.growth().originOf(child)) {
            child = origin.parentOf(child);
            fences.addFirst(new Fence(new PartitionId(topic.id(), child), origin.fenceOf(child)));
        }
        return fences;
    }

    /**
     * The oldest fence that holds the partition, or null.
     *
     * @param passed asked only about fences that have offsets below them
     */
    public static @Nullable Hold holdOf(TopicShape topic, int partition, Predicate<Fence> passed) {
        for (Fence fence : fencesOf(topic, partition)) {
            if (!fence.isSet() || (fence.offset() > 0 && !passed.test(fence))) {
                return new Hold(new PartitionId(topic.id(), partition), fence);
            }
        }
        return null;
    }
}
