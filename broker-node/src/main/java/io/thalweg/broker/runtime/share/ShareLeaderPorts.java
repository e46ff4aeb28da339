package io.thalweg.broker.runtime.share;

import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.share.IndexSpace;
import io.thalweg.metadata.image.ClusterImage;
import java.util.function.Supplier;

/**
 * What {@link ShareLeaders} depends on.
 *
 * @param image the newest image of this broker
 * @param clock the wall clock decides when records are due, and the monotonic clock when locks end
 * @param index holds the index of scheduled records
 */
public record ShareLeaderPorts(
        PartitionAccess partitions,
        ShareStates states,
        DeadLetterWriter deadLetters,
        Supplier<ClusterImage> image,
        LoopClock clock,
        IndexSpace.Segments index) {

    /** Ports that keep the index on the heap. */
    public ShareLeaderPorts(
            PartitionAccess partitions,
            ShareStates states,
            DeadLetterWriter deadLetters,
            Supplier<ClusterImage> image,
            LoopClock clock) {
        this(partitions, states, deadLetters, image, clock, new IndexSpace.HeapSegments());
    }
}
