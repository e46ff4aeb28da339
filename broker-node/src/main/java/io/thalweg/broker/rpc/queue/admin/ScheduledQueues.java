package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The progress of the queues with {@code schedule=timestamp}, as their coordinators have stored it. Immutable. */
public final class ScheduledQueues {
    private final Map<TopicId, List<ShareGroupDescription>> readers = new HashMap<>();
    private final boolean complete;

    private ScheduledQueues(List<ShareGroupDescription> groups, boolean complete) {
        this.complete = complete;
        for (ShareGroupDescription group : groups) {
            if ("timestamp".equals(group.storedSettings().get(ShareSettingCatalogue.SCHEDULE))) {
                group.startOffsets().keySet().stream()
                        .map(PartitionId::topic)
                        .distinct()
                        .forEach(topic -> readers.computeIfAbsent(topic, first -> new ArrayList<>())
                                .add(group));
            }
        }
    }

    /** Completes within the timeout of the census, and does not fail. */
    public static CompletableFuture<ScheduledQueues> of(QueueCensus census) {
        var complete = new AtomicBoolean(true);
        return census.reachableGroups(() -> complete.set(false))
                .thenApply(groups -> new ScheduledQueues(groups, complete.get()));
    }

    /** Whether such a queue reads the topic. One that did so before may belong to a coordinator that is silent. */
    public boolean read(TopicId topic, boolean before) {
        return readers.containsKey(topic) || (before && !complete);
    }

    /** Returns {@code Long.MAX_VALUE} if no such queue reads the topic, and 0 if a coordinator has not responded. */
    public long firstUnfinishedOffset(PartitionId partition) {
        if (!complete) {
            return 0;
        }
        return readers.getOrDefault(partition.topic(), List.of()).stream()
                .mapToLong(group -> group.startOffsets().getOrDefault(partition, 0L))
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
