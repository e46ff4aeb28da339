package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Where the recovery of a quorum or a partition skips the offsets of the {@link LostNumbers}. Pure. */
public final class SkippedOffsets {

    private SkippedOffsets() {}

    /** Why no partition of this cluster gets a gap; null if they do. */
    public static @Nullable String obstacle(ClusterImage image) {
        boolean standby = image.topic(TopicNames.MIRROR_FENCE) == null
                && image.topics().stream().anyMatch(topic -> TopicNames.stagedFor(topic.name()) != null);
        return standby ? "this is a standby, which keeps the offsets of its source until it is promoted" : null;
    }

    /** Whether applications see the offsets. A mirror would take a gap in its own topics for copied records. */
    public static boolean covers(@Nullable Topic topic) {
        return topic != null && !topic.hidden();
    }

    /** The end of the gap after the recovery of one partition; 0 if it gets none. */
    public static long end(ClusterImage image, Partition partition, List<RecoveryEvidence> evidence) {
        if (obstacle(image) != null || !covers(image.topicOf(partition))) {
            return 0;
        }
        long longest = evidence.stream().mapToLong(RecoveryEvidence::logEnd).reduce(0, Math::max);
        return after(image, partition, longest, new LostNumbers(0).withUnknownLag());
    }

    /** The end of the gap for a partition whose longest known log ends at this offset. */
    public static long after(ClusterImage image, Partition partition, long logEnd, LostNumbers lost) {
        long known = Math.max(
                Math.max(logEnd, partition.tier().endOffset()), Math.max(partition.hiddenTo(), partition.skipTo()));
        return Math.max(known, image.topicOf(partition).growth().gapOf(partition.position())) + lost.offsets();
    }
}
