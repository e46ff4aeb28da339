package io.thalweg.broker.app;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.runtime.partition.ReplicaLogs;
import io.thalweg.broker.tier.BucketCopy;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.broker.tier.TierTakeover;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Tiering;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.planning.QuorumRecovery;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The new image of a quorum recovery, and what it may lose. It combines the survivor's metadata, its logs and the
 * bucket. Creating a plan changes nothing.
 */
public final class SurvivorPlan {
    private final BrokerId self;
    private final LogStore store;
    private final Map<PartitionUid, StoredLog> logs = new TreeMap<>();
    private final Set<PartitionUid> expiredTiers = new HashSet<>();
    private final @Nullable TierTakeover tier;
    private final ClusterImage base;
    private final ClusterImage image;

    /** The survivor's data directory, with the broker epoch of its last registration. */
    public record Disk(BrokerId broker, long brokerEpoch, LogStore store, List<StoredLog> logs) {}

    /**
     * @param bucket used only if the image has tiering enabled
     * @param steps as in {@link QuorumRecovery.Survivor}
     */
    public SurvivorPlan(ClusterImage stored, Disk disk, Set<BrokerId> lostVoters, TierStore bucket, int steps) {
        this.self = disk.broker();
        this.store = disk.store();
        this.tier = stored.tiering() == null ? null : new TierTakeover(bucket, stored);
        this.base = tier == null ? stored : tier.image();
        long highestIndex = Math.max(disk.brokerEpoch(), tier == null ? 0 : tier.highestIndex());
        int highestUid = tier == null ? 0 : tier.highestUid();
        for (StoredLog log : disk.logs()) {
            highestIndex = Math.max(highestIndex, Math.max(log.lastEpoch(), ReplicaLogs.adoptedEpoch(store, log.id())));
            highestUid = Math.max(highestUid, log.id().owner());
            logs.merge(
                    new PartitionUid(log.id().owner()),
                    log,
                    (one, twin) -> ReplicaLogs.current(store, List.of(one, twin)));
        }
        var survivor = new QuorumRecovery.Survivor(
                self,
                lostVoters,
                partitionsOf(disk.logs()),
                highestIndex,
                highestUid,
                steps,
                ChildLogs.beginnings(base, store, logs));
        this.image = QuorumRecovery.image(base, survivor, this::withSegments);
    }

    static Map<PartitionUid, PartitionId> partitionsOf(List<StoredLog> logs) {
        Map<PartitionUid, PartitionId> partitions = new HashMap<>();
        for (StoredLog log : logs) {
            var topic =
                    new TopicId(new UUID(log.seed().topicIdHigh(), log.seed().topicIdLow()));
            partitions.put(
                    new PartitionUid(log.id().owner()),
                    new PartitionId(topic, log.seed().partition()));
        }
        return partitions;
    }

    private Partition withSegments(Partition partition) {
        Topic topic = base.storedTopic(partition.topic());
        if (tier == null || (topic != null && !topic.supportsTiering())) {
            return partition;
        }
        StoredLog log = logs.get(partition.uid());
        long start = log == null ? 0 : log.state().logStart();
        Partition extended = tier.extend(partition, store, log);
        if (extended.tier().isEmpty() || start <= extended.tier().endOffset()) {
            return extended;
        }
        // Otherwise the leader would restart its log at the tier end, and give up the newer records for the older.
        expiredTiers.add(partition.uid());
        return extended.tiered(extended.tier().emptied(), start);
    }

    public ClusterImage image() {
        return image;
    }

    boolean isBucketInUse() {
        return tier != null && tier.isInUse();
    }

    /** Call it before the image is used. Does nothing without tiering. */
    public void takeBucket(long nowMillis) {
        if (tier != null) {
            tier.commit(image, nowMillis);
        }
    }

    /** The lines that the operator confirms. */
    List<String> describe() {
        List<String> lines = new ArrayList<>();
        long lastAppend = logs.values().stream()
                .mapToLong(StoredLog::lastAppendMillis)
                .max()
                .orElse(0);
        lines.add("Metadata as of: " + Instant.ofEpochMilli(base.timeMillis()) + " (index " + base.index() + ")");
        lines.add("Newest record:  " + (lastAppend == 0 ? "none" : Instant.ofEpochMilli(lastAppend)));
        lines.add("In sync then:   "
                + base.partitions().stream().filter(this::wasInSync).count() + " of "
                + base.partitions().size() + " partitions");
        describeTier(lines);
        lines.add("");
        lines.add("What may be lost:");
        lines.add("- Later changes of topics, schemas, users, ACLs and quotas. Revoked access may return.");
        lines.add("- Records and offsets that only the other brokers have. Open transactions are aborted.");
        list(
                lines,
                "Partitions that were not in sync here, and may lack acknowledged records",
                names(each -> logs.containsKey(each.uid()) && base.partition(each.uid()) != null && !wasInSync(each)));
        list(
                lines,
                "Partitions without a log here, which keep only what the tier or a rejoining broker has",
                names(each -> !logs.containsKey(each.uid())));
        list(
                lines,
                "Partitions that have no leader until their other brokers have started",
                names(each -> each.holders().stream()
                        .anyMatch(holder -> !holder.broker().equals(self))));
        list(lines, "Damaged logs, which need `thalweg partition recover`", names(this::isDamaged));
        list(
                lines,
                "Partitions whose tiered records are deleted, because they end before the local log starts;"
                        + " save them first with `thalweg backup restore --prefix`",
                names(each -> expiredTiers.contains(each.uid())));
        list(
                lines,
                "Partitions whose last uploads are incomplete or unreadable, and are deleted",
                names(each -> tier != null && tier.hasSegmentsBeyond(each)));
        list(
                lines,
                "Logs that are newer than the metadata, and are kept under these names",
                names(each -> logs.containsKey(each.uid()) && base.partition(each.uid()) == null));
        describeGrowths(lines);
        list(
                lines,
                "Uids of logs whose topic was deleted",
                logs.keySet().stream()
                        .filter(uid -> image.partition(uid) == null)
                        .map(PartitionUid::toString)
                        .toList());
        list(
                lines,
                "Unknown partitions in the bucket, which stay until you delete these objects",
                tier == null ? List.of() : tier.keepMarks(image));
        describeFeatureLevel(lines);
        return lines;
    }

    private void describeGrowths(List<String> lines) {
        list(
                lines,
                "Topics that have grown since the metadata. If one had another count, or grew twice, let its consumers"
                        + " catch up before you start its producers, or copy it with `thalweg topic copy`",
                image.topics().stream().flatMap(this::growthOf).toList());
    }

    private Stream<String> growthOf(Topic topic) {
        Topic old = base.storedTopic(topic.id());
        int count = topic.partitions().size();
        if (old == null || old.partitions().size() == count) {
            return Stream.empty();
        }
        String order = topic.growth().originOf(count - 1) == null ? "without" : "in";
        return Stream.of(topic.name() + " (" + old.partitions().size() + " to " + count + " partitions, " + order
                + " key order)");
    }

    private void describeFeatureLevel(List<String> lines) {
        if (image.counters().featureLevel() > base.counters().featureLevel()) {
            lines.add("- The rollback to an earlier release: the feature level rises to "
                    + image.counters().featureLevel() + ".");
        }
    }

    /** The lines that say what the bucket has, and this recovery would lose; empty if there is nothing. */
    public List<String> compareWith(BucketCopy.Finder finder) {
        Tiering tiering = image.tiering();
        if (tier == null || tiering == null) {
            return List.of();
        }
        try {
            return tier.copies(finder).stream()
                    .flatMap(copy ->
                            copy.advice(image, this::end, tiering.location().place()).stream())
                    .toList();
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return List.of(
                    "The continuous backup may have newer data than this broker, but its newest cut is unreadable:",
                    "    " + e.getMessage(),
                    "`thalweg backup list` shows the earlier cuts.",
                    "");
        }
    }

    private long end(Partition partition) {
        StoredLog log = logs.get(partition.uid());
        return Math.max(log == null ? 0 : log.logEnd(), partition.tier().endOffset());
    }

    private void describeTier(List<String> lines) {
        Tiering tiering = image.tiering();
        if (tier != null && tiering != null) {
            lines.add("Takes over the tier at " + tiering.location() + ". Never do this from a copy of a disk.");
            if (tier.wasTakenBefore()) {
                lines.add("An earlier recovery has taken this tier. If that was on another broker, do not continue.");
            }
        }
    }

    private boolean wasInSync(Partition partition) {
        Partition old = base.partition(partition.uid());
        Holder holder = old == null ? null : old.holder(self);
        return holder != null && base.validated(holder) && logs.containsKey(partition.uid());
    }

    private boolean isDamaged(Partition partition) {
        StoredLog log = logs.get(partition.uid());
        return log != null && log.damage() != null;
    }

    private List<String> names(Predicate<Partition> selected) {
        return image.partitions().stream()
                .filter(selected)
                .map(each -> image.nameOf(each.id()))
                .toList();
    }

    private static void list(List<String> lines, String title, List<String> names) {
        if (!names.isEmpty()) {
            lines.add("- " + title + " (" + names.size() + "):");
            lines.add("    " + String.join(", ", names));
        }
    }
}
