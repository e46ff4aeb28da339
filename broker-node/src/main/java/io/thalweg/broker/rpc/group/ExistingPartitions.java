package io.thalweg.broker.rpc.group;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says of partitions that don't exist that they don't. This broker's image may be older than the topic that a request
 * names, so only a fresh one can say no. Thread-safe, never blocks.
 */
public final class ExistingPartitions {
    private final ImageView view;
    private final FreshImages images;

    public ExistingPartitions(ImageView view, FreshImages images) {
        this.view = view;
        this.images = images;
    }

    /** Completes when this broker's image has those of their topics that exist. */
    CompletableFuture<ClusterImage> caughtUp(Collection<PartitionId> partitions) {
        ClusterImage known = view.image();
        return partitions.stream().allMatch(partition -> known.topic(partition.topic()) != null)
                ? CompletableFuture.completedFuture(known)
                : images.next();
    }

    /** Completes when all exist; fails with {@code TOPIC_NOT_FOUND} or {@code PARTITION_OUT_OF_RANGE}. */
    CompletableFuture<Void> require(Collection<PartitionId> partitions) {
        if (missing(view.image(), partitions) == null) {
            return CompletableFuture.allOf();
        }
        return images.next().thenCompose(image -> {
            RejectedException missing = missing(image, partitions);
            return missing == null ? CompletableFuture.allOf() : CompletableFuture.failedFuture(missing);
        });
    }

    /**
     * Completes with the partitions whose topics exist; fails with {@code PARTITION_OUT_OF_RANGE}. A consumer may ask
     * for a topic that was deleted a moment ago, and finds nothing committed there.
     */
    CompletableFuture<Set<PartitionId>> ofPresentTopics(Set<PartitionId> partitions) {
        ClusterImage known = view.image();
        return (missing(known, partitions) == null ? CompletableFuture.completedFuture(known) : images.next())
                .thenCompose(image -> {
                    Set<PartitionId> present = partitions.stream()
                            .filter(partition -> image.topic(partition.topic()) != null)
                            .collect(Collectors.toSet());
                    RejectedException missing = missing(image, present);
                    return missing == null
                            ? CompletableFuture.completedFuture(present)
                            : CompletableFuture.failedFuture(missing);
                });
    }

    private static @Nullable RejectedException missing(ClusterImage image, Collection<PartitionId> partitions) {
        for (PartitionId partition : partitions) {
            Topic topic = image.topic(partition.topic());
            if (topic == null) {
                return new RejectedException(
                        PartitionLookup.unknownTopic(partition.topic().toString()));
            }
            try {
                PartitionLookup.partition(image, topic, partition.index());
            } catch (RejectedException e) {
                return e;
            }
        }
        return null;
    }
}
