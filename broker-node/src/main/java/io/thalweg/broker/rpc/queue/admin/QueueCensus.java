package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.coordinator.SplitGate.Hold;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.share.QueueHolds;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Gathers share groups from their coordinators, and their figures from the partition leaders. Thread-safe. */
public final class QueueCensus {
    /** A silent leader delays only its own partitions, and a census of many groups does not flood a leader. */
    static final int MAX_CALLS_PER_LEADER = 32;

    private final Supplier<ClusterImage> image;
    private final IntFunction<CompletableFuture<List<ShareGroupDescription>>> groupsOfShard;
    private final Function<ShareKey, CompletableFuture<ShareFigures>> leaders;
    private final Duration timeout;

    /** @param timeout how long to wait for leaders; the figures that are missing then are unknown */
    public QueueCensus(
            Supplier<ClusterImage> image,
            IntFunction<CompletableFuture<List<ShareGroupDescription>>> groupsOfShard,
            Function<ShareKey, CompletableFuture<ShareFigures>> leaders,
            Duration timeout) {
        this.image = image;
        this.groupsOfShard = groupsOfShard;
        this.leaders = leaders;
        this.timeout = timeout;
    }

    /** Returns a census that repeats each failed call once, on this executor and within the same timeout. */
    QueueCensus retrying(Executor later) {
        return new QueueCensus(
                image,
                shard -> groupsOfShard
                        .apply(shard)
                        .exceptionallyComposeAsync(first -> groupsOfShard.apply(shard), later),
                key -> leaders.apply(key).exceptionallyComposeAsync(first -> leaders.apply(key), later),
                timeout);
    }

    /**
     * A group in one topic.
     *
     * @param figures by partition index; a partition is absent if its leader did not respond
     */
    public record TopicProgress(ShareGroupDescription group, Topic topic, Map<Integer, ShareFigures> figures) {
        public ShareFigures total() {
            return figures.values().stream().reduce(ShareFigures.NONE, ShareFigures::plus);
        }

        /** The partitions that deliver nothing, to keep the order of keys. */
        List<Hold> holds() {
            if (topic.growth().splits().isEmpty()) {
                return List.of();
            }
            TopicShape shape = TopicShape.of(topic);
            ShareSettings settings = ShareSettingCatalogue.parse(group.storedSettings());
            return IntStream.range(0, shape.partitions())
                    .mapToObj(index -> QueueHolds.of(
                            shape,
                            index,
                            settings,
                            parent -> group.startOffsets().getOrDefault(parent, -1L)))
                    .filter(Objects::nonNull)
                    .toList();
        }

        public int unknownPartitions() {
            return topic.partitions().size() - figures.size();
        }
    }

    /** Returns the progress of the groups that a broker coordinates, without those of shards that it is loading. */
    public CompletableFuture<List<TopicProgress>> coordinatedBy(BrokerId broker) {
        ClusterImage known = image.get();
        return merged(shards(known).stream()
                        .filter(shard -> broker.value() == leaderOf(known, shard))
                        .map(shard -> groupsOfShard.apply(shard.index()).exceptionally(unavailable -> List.of()))
                        .toList())
                .thenCompose(own -> progress(own, topic -> true, true));
    }

    /** Returns all groups in order of their names. Fails if a coordinator does not respond. */
    CompletableFuture<List<ShareGroupDescription>> allGroups(ClusterImage known) {
        return merged(shards(known).stream()
                .map(shard -> groupsOfShard.apply(shard.index()))
                .toList());
    }

    /** Returns the groups of the coordinators that respond in time, and runs the task for each of the others. */
    CompletableFuture<List<ShareGroupDescription>> reachableGroups(Runnable unreachable) {
        return merged(shards(image.get()).stream()
                .map(shard -> groupsOfShard
                        .apply(shard.index())
                        .copy()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .exceptionally(problem -> {
                            unreachable.run();
                            return List.of();
                        }))
                .toList());
    }

    private static List<PartitionId> shards(ClusterImage known) {
        Topic coordinators = known.topic(GroupCoordinators.TOPIC);
        return coordinators == null ? List.of() : partitions(coordinators);
    }

    private static CompletableFuture<List<ShareGroupDescription>> merged(
            List<CompletableFuture<List<ShareGroupDescription>>> shards) {
        return CompletableFuture.allOf(shards.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> shards.stream()
                        .flatMap(shard -> shard.join().stream())
                        .sorted(Comparator.comparing(ShareGroupDescription::group))
                        .toList());
    }

    /** Returns the visible topics that each group has read, in order of the groups and then of the topics' names. */
    CompletableFuture<List<TopicProgress>> progress(
            List<ShareGroupDescription> described, Predicate<String> visibleTopic, boolean withFigures) {
        ClusterImage known = image.get();
        List<TopicProgress> topics = new ArrayList<>();
        for (ShareGroupDescription group : described) {
            group.startOffsets().keySet().stream()
                    .map(PartitionId::topic)
                    .distinct()
                    .map(known::topic)
                    .filter(Objects::nonNull)
                    .filter(topic -> visibleTopic.test(topic.name()))
                    .sorted(Comparator.comparing(Topic::name))
                    .forEach(topic -> topics.add(new TopicProgress(group, topic, Map.of())));
        }
        if (!withFigures) {
            return CompletableFuture.completedFuture(topics);
        }
        return figures(topics.stream().flatMap(each -> keys(each).stream()).toList())
                .thenApply(found ->
                        topics.stream().map(each -> withFigures(each, found)).toList());
    }

    private static List<ShareKey> keys(TopicProgress progress) {
        return partitions(progress.topic()).stream()
                .map(partition -> new ShareKey(progress.group().group(), partition))
                .toList();
    }

    private static List<PartitionId> partitions(Topic topic) {
        return IntStream.range(0, topic.partitions().size())
                .mapToObj(index -> new PartitionId(topic.id(), index))
                .toList();
    }

    private static TopicProgress withFigures(TopicProgress progress, Map<ShareKey, ShareFigures> found) {
        Map<Integer, ShareFigures> figures = new HashMap<>();
        for (ShareKey key : keys(progress)) {
            ShareFigures known = found.get(key);
            if (known != null) {
                figures.put(key.partition().index(), known);
            }
        }
        return new TopicProgress(progress.group(), progress.topic(), figures);
    }

    boolean isInTrash(PartitionId partition) {
        return image.get().inTrash(partition.topic());
    }

    /** Never fails: a key is absent if its leader has failed or is late. */
    CompletableFuture<Map<ShareKey, ShareFigures>> figures(Collection<ShareKey> keys) {
        ClusterImage known = image.get();
        Map<Integer, Queue<ShareKey>> byLeader = new HashMap<>();
        for (ShareKey key : keys) {
            byLeader.computeIfAbsent(leaderOf(known, key.partition()), leader -> new ConcurrentLinkedQueue<>())
                    .add(key);
        }
        Map<ShareKey, ShareFigures> found = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> lanes = new ArrayList<>();
        for (Queue<ShareKey> pending : byLeader.values()) {
            for (int lane = 0; lane < MAX_CALLS_PER_LEADER && !pending.isEmpty(); lane++) {
                lanes.add(drain(pending, found));
            }
        }
        return CompletableFuture.allOf(lanes.toArray(CompletableFuture<?>[]::new))
                .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .handle((all, late) -> {
                    byLeader.values().forEach(Queue::clear);
                    return new HashMap<>(found);
                });
    }

    private CompletableFuture<Void> drain(Queue<ShareKey> pending, Map<ShareKey, ShareFigures> found) {
        var drained = new CompletableFuture<Void>();
        askNext(pending, found, () -> drained.complete(null));
        return drained;
    }

    /** Asks for one key at a time. Calls that complete immediately continue the loop, which bounds the stack. */
    private void askNext(Queue<ShareKey> pending, Map<ShareKey, ShareFigures> found, Runnable drained) {
        for (ShareKey next = pending.poll(); next != null; next = pending.poll()) {
            ShareKey key = next;
            CompletableFuture<Void> call = leaders.apply(key).thenAccept(figures -> found.put(key, figures));
            if (!call.isDone()) {
                call.whenComplete((done, failure) -> askNext(pending, found, drained));
                return;
            }
        }
        drained.run();
    }

    /** Returns -1 if the partition has no leader. */
    private static int leaderOf(ClusterImage known, PartitionId id) {
        Partition partition = known.partition(id);
        BrokerId leader = partition == null ? null : partition.leader();
        return leader == null ? -1 : leader.value();
    }
}
