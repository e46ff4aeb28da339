package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageCounters;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerState;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Reassignment;
import io.thalweg.metadata.model.Recovery;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Computes the first image of a cluster that continues from one voter. See docs/design/metadata.md. Pure. */
public final class QuorumRecovery {
    /** Kafka's leader epochs have 31 bits, so a much larger step would end their use. */
    private static final long SKIPPED_INDEXES = 1L << 26;

    private static final long SKIPPED_PRODUCER_IDS = 1L << 40;
    private static final long SKIPPED_UIDS = 1L << 22;

    private final ClusterImage base;
    private final Survivor survivor;
    private final ImageEdit edit;
    private final LostSplits splits;

    /**
     * What is known besides the image.
     *
     * @param logs the partitions of which the survivor has a log
     * @param highestIndex the highest epoch or metadata index on its disk and in the bucket
     * @param highestUid the highest partition uid there
     * @param steps 1, plus the number of recoveries that are known to have happened without this broker
     * @param beginnings for the logs that the image lacks or takes for closed, the offset that follows a leading gap
     */
    public record Survivor(
            BrokerId id,
            Set<BrokerId> lostVoters,
            Map<PartitionUid, PartitionId> logs,
            long highestIndex,
            int highestUid,
            int steps,
            Map<PartitionUid, Long> beginnings) {}

    private QuorumRecovery(ClusterImage base, Survivor survivor) {
        this.base = base;
        this.survivor = survivor;
        this.splits = new LostSplits(base, survivor.beginnings());
        this.edit = new ImageEdit(
                base, Math.max(base.index(), survivor.highestIndex()) + survivor.steps() * SKIPPED_INDEXES);
    }

    /** @param withSegments returns a partition with the root that the bucket has for it */
    public static ClusterImage image(ClusterImage base, Survivor survivor, UnaryOperator<Partition> withSegments) {
        var recovery = new QuorumRecovery(base, survivor);
        ImageEdit edit = recovery.edit;
        recovery.skipNumbers();
        base.brokers().forEach(broker -> edit.put(broker.withState(BrokerState.FENCED)));
        List<Partition> partitions = new ArrayList<>(base.partitions());
        // The logs may have keys whose mark was lost.
        Stream.concat(base.topics().stream(), base.trash().stream())
                .filter(topic -> topic.growth().mark() == KeyMark.KEYLESS)
                .forEach(topic -> edit.alter(topic, topic.with(topic.growth().marked(KeyMark.UNKNOWN, edit.index()))));
        recovery.unknownLogs().forEach((topic, logs) -> partitions.addAll(recovery.adopt(topic, logs)));
        Stream.concat(base.topics().stream(), base.trash().stream()).forEach(recovery::rebuildSplits);
        partitions.forEach(each -> edit.put(recovery.marked(recovery.skipVersions(withSegments.apply(each)))));
        Tiering tiering = base.tiering();
        if (tiering != null) {
            edit.tiering(tiering.withCatalogIndex(edit.index()).withoutWriter(edit.index()));
        }
        return edit.restored();
    }

    private void skipNumbers() {
        ImageCounters old = base.counters();
        edit.counters(new ImageCounters(
                old.timeMillis(),
                old.nextProducerId() + survivor.steps() * SKIPPED_PRODUCER_IDS,
                skip(Math.max(old.nextPartitionUid(), survivor.highestUid()), SKIPPED_UIDS),
                Math.max(old.featureLevel(), FeatureLevel.OLDEST_SERVED),
                edit.index(),
                old.foundingLevel()));
    }

    private int skip(int highest, long distance) {
        return (int) Math.min(Integer.MAX_VALUE, highest + survivor.steps() * distance);
    }

    private Partition skipVersions(Partition partition) {
        TierRoot root = partition.tier();
        long version = root.version() + survivor.steps() * SKIPPED_INDEXES;
        Topic topic = base.storedTopic(partition.topic());
        return base.tiering() == null || (topic != null && !topic.supportsTiering())
                ? partition
                : partition.tiered(
                        new TierRoot(
                                version,
                                root.endOffset(),
                                root.endChain(),
                                root.first(),
                                root.last(),
                                root.inheritance()),
                        0);
    }

    /** The logs that were created after the image, by topic and partition index. */
    private Map<TopicId, NavigableMap<Integer, PartitionUid>> unknownLogs() {
        Map<TopicId, NavigableMap<Integer, PartitionUid>> unknown = new TreeMap<>();
        survivor.logs().forEach((uid, id) -> {
            if (uid.value() >= base.counters().nextPartitionUid()
                    && base.storedPartition(id) == null
                    && base.tombstone(id.topic()) == null) {
                unknown.computeIfAbsent(id.topic(), unused -> new TreeMap<>()).put(id.index(), uid);
            }
        });
        return unknown;
    }

    /** Extends or creates the topic, and returns its new partitions. Those without a log are empty. */
    private List<Partition> adopt(TopicId id, NavigableMap<Integer, PartitionUid> logs) {
        Topic known = edit.storedTopic(id);
        List<PartitionUid> uids = new ArrayList<>(known == null ? List.of() : known.partitions());
        Stream<BrokerId> others = known == null ? survivor.lostVoters().stream().sorted() : goalOf(known).stream();
        List<BrokerId> replicas = Stream.concat(Stream.of(survivor.id()), others)
                .distinct()
                .filter(broker -> base.broker(broker) != null)
                .limit(known == null ? 3 : goalOf(known).size())
                .toList();
        List<Partition> added = new ArrayList<>();
        int count = known == null ? logs.lastKey() + 1 : splits.count(known, logs.lastKey() + 1);
        for (int index = uids.size(); index < count; index++) {
            PartitionUid uid = Objects.requireNonNullElseGet(logs.get(index), this::newUid);
            uids.add(uid);
            added.add(Partition.created(
                    uid, new PartitionId(id, index), replicas, List.of(suspect(survivor.id())), edit.epoch()));
        }
        if (known == null) {
            edit.create(new Topic(
                    id, "recovered-" + id, false, keepAll(replicas.size()), edit.index(), edit.index(), uids));
        } else {
            // Calls by key wait until the leaders have found every record where the rebuilt splits expect it.
            edit.alter(known, known.altered(known.config(), uids, edit.index()).with(KeyPlacementState.UNKNOWN));
        }
        return added;
    }

    private void rebuildSplits(Topic stored) {
        Topic topic = Objects.requireNonNull(edit.storedTopic(stored.id()));
        Topic next = splits.rebuild(topic, stored.partitions().size());
        if (!next.equals(topic)) {
            edit.alter(topic, next.with(next.growth().grownAt(edit.index())).with(KeyPlacementState.UNKNOWN));
        }
    }

    private List<BrokerId> goalOf(Topic topic) {
        return Objects.requireNonNull(base.partition(topic.partitions().get(0))).goal();
    }

    private PartitionUid newUid() {
        int next = edit.counters().nextPartitionUid();
        edit.counters(edit.counters().withNextPartitionUid(next + 1));
        return new PartitionUid(next);
    }

    private static TopicConfig keepAll(int replicas) {
        Map<String, String> settings =
                Map.of(TopicConfig.RETENTION_MS, "-1", TopicConfig.MIN_INSYNC_REPLICAS, replicas > 1 ? "2" : "1");
        return TopicConfig.parse(settings).fold(config -> config, problem -> {
            throw new IllegalStateException(problem.message());
        });
    }

    private Partition marked(Partition old) {
        BrokerId self = survivor.id();
        Partition partition = old;
        if (!old.replicas().contains(self) && old.id().equals(survivor.logs().get(old.uid()))) {
            // A broker deletes its log of a partition that it is no replica of, once the others are in sync.
            List<BrokerId> from =
                    Stream.concat(old.replicas().stream(), Stream.of(self)).toList();
            partition = old.reassigning(new Reassignment(from, old.goal(), false), edit.index());
        }
        Holder own = old.holder(self);
        boolean alone = partition.replicas().contains(self)
                && ((own != null && base.validated(own))
                        || old.holders().stream()
                                .map(Holder::broker)
                                .allMatch(id ->
                                        id.equals(self) || survivor.lostVoters().contains(id)));
        List<Holder> holders = partition.replicas().stream()
                .filter(id -> id.equals(self) || (!alone && old.holder(id) != null))
                .map(QuorumRecovery::suspect)
                .toList();
        var mark = new Recovery(edit.index(), self, true, "thalweg server recover", List.of());
        return partition
                .withRecovery(self, edit.shared(holders), mark, edit.index())
                .withLeader(null, edit.epoch());
    }

    private static Holder suspect(BrokerId broker) {
        return new Holder(broker, BrokerEpoch.NONE);
    }
}
