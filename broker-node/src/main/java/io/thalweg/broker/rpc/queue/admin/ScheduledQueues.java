package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.UnfinishedOffsets;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The progress of the queues with {@code schedule=timestamp} or a dead-letter topic, as their coordinators have stored
 * it. Immutable.
 */
public final class ScheduledQueues {
    private final Map<TopicId, List<ShareGroupDescription>> readers = new HashMap<>();
    private final Map<PartitionId, List<ShareGroupDescription>> withDeadLetters = new HashMap<>();
    private final boolean complete;

    private ScheduledQueues(List<ShareGroupDescription> groups, boolean complete) {
        this.complete = complete;
        for (ShareGroupDescription group : groups) {
            if (!group.storedSettings()
                    .getOrDefault(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "")
                    .isEmpty()) {
                group.startOffsets()
                        .keySet()
                        .forEach(partition -> withDeadLetters
                                .computeIfAbsent(partition, _ -> new ArrayList<>())
                                .add(group));
            }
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

    /** Whether a scheduled queue reads the topic. One that did so before may belong to a coordinator that is silent. */
    public boolean read(TopicId topic, boolean before) {
        return readers.containsKey(topic) || (before && !complete);
    }

    /** See {@link JobCensus#rescue}. */
    CompletableFuture<Long> rescue(PartitionId partition, long endOffset, JobCensus.Rescuer leader) {
        CompletableFuture<Long> saved = CompletableFuture.completedFuture(complete ? endOffset : 0);
        for (ShareGroupDescription group : withDeadLetters.getOrDefault(partition, List.of())) {
            long start = group.startOffsets().getOrDefault(partition, endOffset);
            if (start < endOffset) {
                var key = new ShareKey(group.group(), partition);
                saved = saved.thenCombine(leader.rescue(key, endOffset).exceptionally(_ -> start), Math::min);
            }
        }
        return saved;
    }

    /** Requests the state of each scheduled queue in a partition. Does not fail. */
    CompletableFuture<UnfinishedJobs> jobs(
            PartitionId partition, Function<ShareKey, CompletableFuture<SavedState>> states) {
        List<ShareGroupDescription> groups = readers.get(partition.topic());
        if (!complete || groups == null) {
            return CompletableFuture.completedFuture(
                    complete ? UnfinishedJobs.Uniform.NO_QUEUE : UnfinishedJobs.Uniform.UNKNOWN);
        }
        List<CompletableFuture<Progress>> calls = new ArrayList<>();
        for (ShareGroupDescription group : groups) {
            boolean ordered = "key".equals(group.storedSettings().get(ShareSettingCatalogue.ORDER));
            long start = group.startOffsets().getOrDefault(partition, 0L);
            calls.add(states.apply(new ShareKey(group.group(), partition))
                    .handle((state, failure) -> failure != null || state.isHeld()
                            ? new Progress(ordered, start, null)
                            : new Progress(ordered, state.readPosition(), new UnfinishedOffsets(state))));
        }
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(all ->
                        new Jobs(calls.stream().map(CompletableFuture::join).toList()));
    }

    /** @param read null if the state is unavailable. The position is then the first unfinished offset */
    private record Progress(
            boolean ordered, long position, @Nullable UnfinishedOffsets read) {
        boolean hasRead(long first, long end) {
            return read == null ? end > position : read.overlaps(first, end);
        }
    }

    private record Jobs(List<Progress> queues) implements UnfinishedJobs {
        @Override
        public boolean overlaps(long first, long end) {
            return queues.stream().anyMatch(queue -> end > queue.position() || queue.hasRead(first, end));
        }

        @Override
        public boolean mayWaitForKey(long first, long end) {
            return queues.stream().anyMatch(queue -> queue.ordered() && queue.hasRead(first, end));
        }

        @Override
        public boolean isExact() {
            return queues.stream().allMatch(queue -> queue.read() != null);
        }
    }
}
