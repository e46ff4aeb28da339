package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.compaction.ErasureSchedule;
import io.thalweg.broker.keys.BuildLimit;
import io.thalweg.broker.keys.KeyLookup;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.hosting.HostedPartitions;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.partition.HostedPartition;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The key indexes of a broker: one for each of its replicas of a topic with {@code key.index=true}, whether it leads or
 * follows. Without such a replica, it has no thread, timer or file. Thread-safe, and blocks only to close.
 */
public final class KeyIndexes implements AutoCloseable {
    private static final long MAINTENANCE_MILLIS = 1_000;

    /** @param eraseAfter how long the hashes of deleted keys may stay on the disk; null for no limit */
    public record Settings(
            BrokerId self,
            KeyStoreFiles files,
            BuildLimit limit,
            @Nullable Duration eraseAfter) {}

    private final BrokerId self;
    private final BuildLimit limit;
    private final PartitionAccess partitions;
    private final IndexedReplica.Parts parts;

    /** By partition uid. */
    private final Map<Integer, IndexedReplica> replicas = new ConcurrentHashMap<>();

    private final AtomicBoolean maintenancePlanned = new AtomicBoolean();
    private volatile boolean closed;
    private volatile long imageIndex;
    private final @Nullable Duration eraseAfter;

    /** The indexed topics of the cluster. Written by the thread that passes the images. */
    private final Map<TopicId, Topic> topics = new ConcurrentHashMap<>();

    public KeyIndexes(
            Settings settings,
            HostedPartitions hosted,
            PartitionAccess partitions,
            KeyThreads threads,
            LoopClock clock) {
        this.self = settings.self();
        this.limit = settings.limit();
        this.eraseAfter = settings.eraseAfter();
        this.partitions = partitions;
        var store = new IndexStore(settings.files(), limit, settings.eraseAfter());
        this.parts = new IndexedReplica.Parts(hosted, store, threads, clock);
    }

    /** The next image, in order. */
    public void onImage(ClusterImage image, ImageChanges changes) {
        if (changes.empty() || closed) {
            return;
        }
        boolean wasUnused = replicas.isEmpty();
        topics.keySet().removeIf(id -> image.topic(id) == null);
        if (changes.everything()) {
            image.topics().forEach(topic -> review(image, topic));
        }
        // A move to the trash changes no partition.
        if (changes.everything() || !changes.deleted().isEmpty()) {
            replicas.keySet().forEach(uid -> review(image, new PartitionUid(uid)));
        }
        Stream.concat(changes.created().stream(), changes.altered().stream())
                .forEach(id -> review(image, image.topic(id)));
        if (!topics.isEmpty() || !wasUnused) {
            changes.partitions().forEach(uid -> review(image, uid));
        }
        imageIndex = image.index();
        if (changes.everything() || wasUnused != replicas.isEmpty()) {
            KeyThreads.run(parts.threads().store(), this::maintain);
        }
    }

    private void review(ClusterImage image, @Nullable Topic topic) {
        if (topic != null && topic.config().keyIndex()) {
            topics.put(topic.id(), topic.lineage());
        } else if (topic == null || topics.remove(topic.id()) == null) {
            return;
        }
        topic.partitions().forEach(uid -> review(image, uid));
    }

    private void review(ClusterImage image, PartitionUid uid) {
        Partition partition = image.partition(uid);
        Topic topic = partition == null ? null : image.topic(partition.id().topic());
        KeyScheme scheme = partition != null
                        && topic != null
                        && topic.config().keyIndex()
                        && partition.replicas().contains(self)
                ? schemeOf(topic, partition.id().index())
                : null;
        IndexedReplica known = replicas.get(uid.value());
        if (known != null && scheme != null && known.scheme().partitions() == scheme.partitions()) {
            return;
        }
        if (known != null) {
            replicas.remove(uid.value());
            known.retire();
        }
        if (partition != null && scheme != null) {
            var replica = new IndexedReplica(parts, partitions, partition.id(), uid.value(), scheme);
            replicas.put(uid.value(), replica);
            replica.onChange();
        }
    }

    private KeyScheme schemeOf(Topic topic, int index) {
        TopicId id = topic.id();
        int first = topic.firstIndexedCount(index);
        return KeyScheme.of(index, first).growing(offset -> {
            Topic current = topics.get(id);
            return current == null ? first : current.countAt(index, offset);
        });
    }

    private void maintain() {
        long nowMillis = TimeUnit.NANOSECONDS.toMillis(parts.clock().nanos().getAsLong());
        if (parts.store().maintain(replicas.keySet(), nowMillis)) {
            replicas.values().forEach(IndexedReplica::onChange);
        }
        boolean again = !replicas.isEmpty() || parts.store().problem() != null;
        if (again && !closed && maintenancePlanned.compareAndSet(false, true)) {
            parts.threads()
                    .later(
                            MAINTENANCE_MILLIS,
                            () -> KeyThreads.run(parts.threads().store(), () -> {
                                maintenancePlanned.set(false);
                                maintain();
                            }));
        }
    }

    /**
     * Runs a lookup until it is final, or until the deadline. The caller bounds the number of lookups. The future
     * completes on a thread that must not be blocked, and fails if the log is damaged.
     *
     * @return the last status of the lookup
     */
    public CompletableFuture<KeyLookup.Status> run(PartitionUid partition, KeyLookup lookup, long deadlineNanos) {
        IndexedReplica replica = replicas.get(partition.value());
        if (replica == null || closed) {
            return CompletableFuture.completedFuture(KeyLookup.Status.NOT_LEADER);
        }
        if (replica.recall(lookup)) {
            return CompletableFuture.completedFuture(KeyLookup.Status.DONE);
        }
        var pending = new PendingLookup(lookup, deadlineNanos);
        replica.submit(pending);
        return pending.outcome();
    }

    /** The committed offsets that are not indexed, in all replicas together. */
    public long lag() {
        return replicas.values().stream().mapToLong(IndexedReplica::lag).sum();
    }

    /** The records that were indexed since the start, including those of rebuilds. */
    public long indexedRecords() {
        return parts.store().indexedRecords();
    }

    /** Returns what a producer's batch should wait for, so that the index keeps up; null if it need not wait. */
    public @Nullable CompletableFuture<Void> delayOfWrites(PartitionUid partition) {
        IndexedReplica replica = replicas.get(partition.value());
        return replica == null ? null : replica.delayOfWrites();
    }

    /** The index of the last image that has changed the set of indexes, or of a later one. */
    public long imageIndex() {
        return imageIndex;
    }

    /** For each indexed replica of this broker, whether it could serve lookups if it led. */
    public Map<PartitionUid, Boolean> readiness() {
        Map<PartitionUid, Boolean> all = new HashMap<>();
        replicas.forEach((uid, replica) -> all.put(new PartitionUid(uid), replica.isReady()));
        return all;
    }

    /** Whether the index may have rows of records that a cleaning has removed below an offset. */
    public boolean hasRowsBefore(PartitionUid partition, long offset) {
        IndexedReplica replica = replicas.get(partition.value());
        return replica != null && replica.state().cleanedEnd() < offset;
    }

    /** For the health check. */
    public List<String> warnings() {
        return Stream.of(unusable(), overdueErasure(), incomplete())
                .flatMap(List::stream)
                .toList();
    }

    private List<String> overdueErasure() {
        long nowMillis = parts.clock().wallMillis().getAsLong();
        return parts.hosted().all().stream()
                .filter(partition ->
                        ErasureSchedule.isOverdue(partition.reader().layout(), eraseAfter, nowMillis)
                                && partition.reader().positions().leading())
                .map(partition -> "partition " + partition.name().text() + ": the records of an erased key should"
                        + " have been removed by now. That needs room for a copy of the partition on each replica, and"
                        + " the end of older transactions; see the log of broker " + self + ".")
                .sorted()
                .limit(1)
                .toList();
    }

    /** One warning for each topic, from the leaders of its partitions with misplaced records. */
    private List<String> unusable() {
        Map<TopicId, String> byTopic = new HashMap<>();
        for (IndexedReplica replica : replicas.values()) {
            HostedPartition partition = parts.hosted().get(replica.id());
            long end = replica.state().misplacedEnd();
            if (partition != null
                    && partition.reader().positions().leading()
                    && end > partition.reader().layout().logStart()) {
                byTopic.putIfAbsent(
                        replica.id().topic(),
                        "partition " + partition.name().text() + ": all calls by key in its topic fail, because"
                                + " records below offset " + end + " are not in the partition of their key, or cannot"
                                + " be decoded. Copy the records to a new topic, or trim them.");
            }
        }
        return byTopic.values().stream().sorted().toList();
    }

    private List<String> incomplete() {
        String problem = parts.store().problem();
        if (problem != null) {
            return List.of("Lookups by key fail on broker " + self + ", because its key index cannot be used: "
                    + problem + ". The broker keeps trying; check its disk.");
        }
        List<IndexedReplica> behind =
                replicas.values().stream().filter(replica -> !replica.isReady()).toList();
        HostedPartition first =
                behind.isEmpty() ? null : parts.hosted().get(behind.get(0).id());
        String paused = " The build is paused until " + (SharedBuildLimit.MIN_FREE_BYTES >> 20) + " MiB are free.";
        if (first == null) {
            return !limit.hasDiskSpace() && replicas.values().stream().anyMatch(IndexedReplica::isBlocked)
                    ? List.of("Broker " + self + " must build a key index, for lookups or to erase deleted keys."
                            + paused)
                    : List.of();
        }
        String others = behind.size() == 1 ? "" : " and " + (behind.size() - 1) + " more partitions";
        return List.of("Broker " + self + " is building the key index of "
                + first.name().text() + others + ", with "
                + behind.stream().mapToLong(IndexedReplica::lag).sum() + " offsets left. Where it leads, lookups wait."
                + (limit.hasDiskSpace() ? "" : paused));
    }

    /** Keeps the indexes for the next start. */
    @Override
    public void close() {
        closed = true;
        replicas.values().forEach(IndexedReplica::close);
        parts.store().close();
    }
}
