package io.thalweg.broker.kafka.produce;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells whether a client can still be waiting for a response from a partition's previous leader. Thread-safe. */
final class StableLeaders {

    /** Twice the default request timeout of Kafka's clients. */
    static final long SAMPLE_SECONDS = 60;

    private final Supplier<ClusterImage> image;
    private volatile @Nullable ClusterImage latestSample;
    /** At least one interval old. */
    private volatile @Nullable ClusterImage previousSample;

    StableLeaders(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /** One thread calls this every {@link #SAMPLE_SECONDS}. */
    void sample() {
        previousSample = latestSample;
        latestSample = image.get();
    }

    /** Whether the partition has its first leader, or has had the same leader for a whole interval. */
    boolean isStable(PartitionId id) {
        ClusterImage current = image.get();
        Topic topic = current.topic(id.topic());
        Partition partition = current.partition(id);
        if (topic == null || partition == null) {
            return false;
        }
        long electedIndex = partition.leaderEpoch().value();
        ClusterImage previous = previousSample;
        return electedIndex == topic.createdIndex() || (previous != null && electedIndex <= previous.index());
    }
}
