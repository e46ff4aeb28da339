package io.thalweg.broker.kafka.group;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Tells a coordinator that does not serve yet from a wrong broker, for the groups of one OffsetFetch. librdkafka
 * retries that request after COORDINATOR_LOAD_IN_PROGRESS, but passes the other coordinator errors to the application.
 *
 * <p>Only a fresh image decides, because an isolated former coordinator must send its clients away. Thread-safe.
 */
final class LoadingCheck {

    private static final long FRESH_IMAGE_MILLIS = 1_000;

    private final BrokerId self;
    private final Supplier<CompletableFuture<ClusterImage>> freshImages;

    @GuardedBy("this")
    private @Nullable CompletableFuture<ClusterImage> fresh;

    LoadingCheck(BrokerId self, Supplier<CompletableFuture<ClusterImage>> freshImages) {
        this.self = self;
        this.freshImages = freshImages;
    }

    /** Returns the error to send for a group whose request has failed. Never fails. */
    CompletableFuture<Errors> refine(String group, Errors error) {
        if (error != Errors.NOT_COORDINATOR && error != Errors.COORDINATOR_NOT_AVAILABLE) {
            return CompletableFuture.completedFuture(error);
        }
        return freshImage()
                .thenApply(
                        image -> coordinates(new GroupId(group), image) ? Errors.COORDINATOR_LOAD_IN_PROGRESS : error)
                .exceptionally(problem -> error);
    }

    private synchronized CompletableFuture<ClusterImage> freshImage() {
        if (fresh == null) {
            fresh = freshImages.get().orTimeout(FRESH_IMAGE_MILLIS, TimeUnit.MILLISECONDS);
        }
        return fresh;
    }

    private boolean coordinates(GroupId group, ClusterImage image) {
        Topic topic = image.topic(GroupCoordinators.TOPIC);
        if (topic == null) {
            return false;
        }
        int index = group.coordinatorPartition(topic.partitions().size());
        Partition partition = image.partition(new PartitionId(topic.id(), index));
        return partition != null && self.equals(partition.leader());
    }
}
