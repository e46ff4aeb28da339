package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.rpc.queue.leader.PartitionLeaders;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Only a coordinator stores which topics its queues read. So that a change of a topic can be checked while a
 * coordinator is silent, the topic's leaders keep a hint in memory. Thread-safe.
 */
public record QueueHints(Supplier<ClusterImage> image, PartitionLeaders leaders) {
    private static final long TIMEOUT_SECONDS = 2;

    /** Tells the leaders that a queue reads the topic. The caller repeats this, so failures are ignored. */
    public void announce(TopicId id) {
        Topic topic = image.get().topic(id);
        if (topic != null) {
            onePerLeader(topic).forEach(partition -> leaders.knowsQueue(partition, true));
        }
    }

    /** False only if every leader of the topic responds, and none knows a queue. Does not fail. */
    public CompletableFuture<Boolean> mayHaveQueue(Topic topic) {
        List<CompletableFuture<Boolean>> calls = onePerLeader(topic).stream()
                .map(partition -> leaders.knowsQueue(partition, false)
                        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(silent -> true))
                .toList();
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> calls.stream().anyMatch(CompletableFuture::join));
    }

    private Collection<PartitionId> onePerLeader(Topic topic) {
        ClusterImage known = image.get();
        Map<Optional<BrokerId>, PartitionId> byLeader = new HashMap<>();
        topic.partitions().stream()
                .map(known::partition)
                .filter(Objects::nonNull)
                .forEach((Partition each) -> byLeader.putIfAbsent(Optional.ofNullable(each.leader()), each.id()));
        return byLeader.values();
    }
}
