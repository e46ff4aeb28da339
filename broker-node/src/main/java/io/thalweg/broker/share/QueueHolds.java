package io.thalweg.broker.share;

import io.thalweg.broker.coordinator.SplitGate;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SplitGate} for a queue that is ordered by key. A parent's leader moves the start offset past aborted and
 * removed records, so that offset alone decides. Pure.
 */
public final class QueueHolds {
    private QueueHolds() {}

    /** @param startOffsets returns the lowest unfinished offset as stored, or -1 if the queue has read nothing */
    public static SplitGate.@Nullable Hold of(
            TopicShape topic, int partition, ShareSettings settings, ToLongFunction<PartitionId> startOffsets) {
        if (!settings.orderedByKey() || !topic.hasSplits()) {
            return null;
        }
        return SplitGate.holdOf(topic, partition, fence -> {
            long start = startOffsets.applyAsLong(fence.parent());
            return start < 0 ? settings.startAgeMillis() == ShareSettings.LATEST : start >= fence.offset();
        });
    }
}
