package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.LoneSurvivor;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Durability;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Says what is risky about a topic, as sentences. Pure. */
final class TopicRisks {

    private static final int USUAL_REPLICAS = 3;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final long DAY_SECONDS = 86_400;
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private TopicRisks() {}

    /** What a number of replicas and {@code min.insync.replicas} mean for a topic; empty for three and two. */
    static List<String> ofReplicas(TopicConfig config, int replicas) {
        int least = config.minInsyncReplicas();
        if (replicas == 1) {
            return List.of(
                    "The topic has one replica: it is unavailable while that broker is down, and lost with its disk.");
        } else if (replicas == least) {
            return List.of("The topic rejects writes while any of its " + replicas + " replicas is down, because "
                    + TopicConfig.MIN_INSYNC_REPLICAS + " is " + least + ".");
        } else if (least == 1) {
            return List.of(
                    "With " + TopicConfig.MIN_INSYNC_REPLICAS + " 1 a single lost disk can lose acknowledged records.");
        } else if (replicas < USUAL_REPLICAS) {
            return List.of("The topic has " + replicas + " replicas; 3 survive a failure during maintenance.");
        }
        return List.of();
    }

    /** Names the brokers that get new replicas although they are down, and the consequence for writes. */
    static List<String> ofPlacement(ClusterImage image, TopicConfig config, List<List<BrokerId>> placed) {
        List<BrokerId> down = image.brokers().stream()
                .filter(broker -> !broker.active())
                .map(Broker::id)
                .filter(id -> placed.stream().anyMatch(replicas -> replicas.contains(id)))
                .toList();
        List<String> risks = new ArrayList<>();
        down.forEach(id -> risks.add("Broker " + id + " is down: its new replicas catch up when it returns."));
        int least = config.minInsyncReplicas();
        List<List<BrokerId>> incomplete = placed.stream()
                .filter(replicas ->
                        replicas.stream().filter(id -> !down.contains(id)).count() < least)
                .toList();
        long alone = incomplete.stream()
                .filter(replicas -> LoneSurvivor.lowersMinimum(image, replicas, least))
                .count();
        if (alone > 0) {
            risks.add("Until then, " + share(alone, placed.size(), "new partition")
                    + (alone == 1 ? " acknowledges" : " acknowledge")
                    + " writes with fewer than " + least
                    + " copies, because the cluster continues from `thalweg server recover`.");
        }
        long waiting = incomplete.size() - alone;
        if (waiting > 0) {
            risks.add("Until then, " + share(waiting, placed.size(), "new partition")
                    + (waiting == 1 ? " rejects" : " reject") + " writes, because " + TopicConfig.MIN_INSYNC_REPLICAS
                    + " is " + config.minInsyncReplicas() + ".");
        }
        return risks;
    }

    /** Values that are allowed and surely a slip: of the unit, most often. */
    static List<String> ofValues(TopicConfig config) {
        List<String> risks = new ArrayList<>(config.cleanupPolicy().deletes() ? ofRetention(config) : List.of());
        risks.addAll(ofIdleSettings(config));
        boolean asksForTier = "true".equals(config.inert().get(TierConfig.ENABLE))
                || !config.tier().equals(TierConfig.DEFAULT);
        if (asksForTier && config.tier().uploads() && config.cleanupPolicy().compacts()) {
            risks.add(
                    "A compacted topic is not tiered: " + TierConfig.ENABLE + " and local.retention.* have no effect.");
        } else if (asksForTier && config.tier().uploads() && config.keyIndex()) {
            risks.add("A topic with a key index is not tiered: " + TierConfig.ENABLE
                    + " and local.retention.* have no effect.");
        }
        if (config.keyIndex() && config.cleanupPolicy().deletes() && config.retentionMillis() >= 0) {
            risks.add("A key becomes absent when retention deletes its last record, and histories are then read only"
                    + " on request, as truncated. To keep every key, set "
                    + TopicConfig.RETENTION_MS + "=-1.");
        }
        if (config.declaredMessageBytes() > config.maxMessageBytes()) {
            risks.add("Batches above " + config.maxMessageBytes() + " bytes are rejected although "
                    + TopicConfig.MAX_MESSAGE_BYTES + " is " + config.declaredMessageBytes() + ": that is the limit of "
                    + (config.cleanupPolicy().compacts() ? "a compacted topic." : "every topic."));
        }
        if (config.maxMessageBytes() < KIB) {
            risks.add("Batches above " + config.maxMessageBytes()
                    + " bytes are rejected, which is nearly every batch. For one megabyte, set "
                    + TopicConfig.MAX_MESSAGE_BYTES + "=1MB.");
        }
        return risks;
    }

    private static List<String> ofRetention(TopicConfig config) {
        List<String> risks = new ArrayList<>();
        long millis = config.retentionMillis();
        if (millis >= 0 && (millis < MINUTE_MILLIS || isMeantInSeconds(millis))) {
            risks.add("Records may be deleted " + millis + " ms after they were written. For 7 days, set "
                    + TopicConfig.RETENTION_MS + "=7d.");
        }
        long bytes = config.retentionBytes();
        if (bytes >= 0 && bytes < MIB) {
            risks.add("Only the last " + bytes
                    + " bytes of each partition are kept. For 10 gigabytes, set "
                    + TopicConfig.RETENTION_BYTES + "=10GB.");
        }
        return risks;
    }

    /** Settings that were given a value which the topic's policy never looks at. */
    private static List<String> ofIdleSettings(TopicConfig config) {
        TopicConfig unset = TopicConfig.parse(
                        TopicDefaults.ofTopic(config.inert()).values())
                .fold(valid -> valid, invalid -> TopicConfig.DEFAULT);
        boolean limited = (config.retentionBytes() >= 0 && config.retentionBytes() != unset.retentionBytes())
                || (config.retentionMillis() >= 0 && config.retentionMillis() != unset.retentionMillis());
        if (limited && !config.cleanupPolicy().deletes()) {
            return List.of("With cleanup.policy=compact nothing is deleted by age or size: for retention.ms and"
                    + " retention.bytes to apply, write cleanup.policy=compact,delete.");
        }
        if (!config.cleanupPolicy().compacts() && !config.compaction().equals(unset.compaction())) {
            return List.of("The settings for compaction have no effect while cleanup.policy is delete.");
        }
        return List.of();
    }

    private static List<String> ofPolicyChange(TopicConfig before, TopicConfig after) {
        if (after.cleanupPolicy().compacts() && !before.cleanupPolicy().compacts()) {
            return List.of(
                    "Compaction removes every record that is followed by a newer one with the same key, including"
                            + " existing records. That cannot be undone.");
        }
        boolean limited = after.retentionMillis() >= 0 || after.retentionBytes() >= 0;
        if (limited
                && after.cleanupPolicy().deletes()
                && !before.cleanupPolicy().deletes()) {
            return List.of(
                    "Records are deleted by retention.ms and retention.bytes from now on, including the newest record"
                            + " of a key. That cannot be undone.");
        }
        return List.of();
    }

    /** As 604800, which is a week in seconds and ten minutes in milliseconds. */
    private static boolean isMeantInSeconds(long millis) {
        return millis < HOUR_MILLIS && millis % DAY_SECONDS == 0;
    }

    /** What changes for the worse from one state of a topic to the next. */
    static List<String> ofChange(ClusterImage image, Topic before, Topic after) {
        List<String> known = ofValues(before.config());
        List<String> risks = new ArrayList<>(ofValues(after.config()));
        risks.removeAll(known);
        risks.addAll(ofPolicyChange(before.config(), after.config()));
        if (RetentionHold.isEnded(before.config(), after.config())) {
            risks.add(RetentionHold.ENDING);
        }
        if (before.config().backedUp() && !after.config().backedUp()) {
            risks.add("New backups omit the topic. Earlier cuts and backups keep its records until they expire, and"
                    + " records in the tier stay until retention deletes them.");
        }
        if (image.uploadsToTier(before)
                && !after.config().tier().uploads()
                && !after.config().backedUp()) {
            risks.add("Uploads to the tier stop, so the brokers' disks must hold new records for the whole retention."
                    + " To tier a topic that is not backed up, set " + TierConfig.ENABLE + "=true.");
        }
        if (after.config().keyIndex() && !before.config().keyIndex()) {
            risks.add("Lookups wait until the existing records are indexed. From now on, the topic rejects a record"
                    + " that is not in the murmur2 partition of its key. If it has such records, lookups fail.");
        }
        if (after.config().durability() == Durability.OS && before.config().durability() != Durability.OS) {
            risks.add("With durability os, a power failure of several brokers can lose acknowledged records.");
        }
        int least = after.config().minInsyncReplicas();
        if (least != before.config().minInsyncReplicas()) {
            List<Partition> partitions = before.partitions().stream()
                    .map(image::partition)
                    .filter(Objects::nonNull)
                    .toList();
            risks.addAll(ofReplicas(after.config(), fewestReplicas(partitions)));
            long waiting = partitions.stream()
                    .filter(partition -> image.inSync(partition).size() < least)
                    .count();
            if (waiting > 0) {
                risks.add(share(waiting, partitions.size(), "partition") + (waiting == 1 ? " has" : " have")
                        + " fewer than " + least + " in-sync replicas and " + (waiting == 1 ? "rejects" : "reject")
                        + " writes until more replicas have caught up.");
            }
        }
        return risks;
    }

    static List<String> ofUnorderedGrowth(Topic after) {
        List<String> risks = new ArrayList<>();
        risks.add("New records of a key may go to a different partition than the earlier records of that key.");
        if (after.config().cleanupPolicy().compacts()) {
            risks.add("The old value of each moved key stays in its old partition, where no newer record or"
                    + " tombstone reaches it: compaction and storage.erase.after never remove it. Write a tombstone"
                    + " to that partition, or copy the records to a new topic instead.");
        }
        return risks;
    }

    private static String share(long part, int all, String noun) {
        return part + " of " + all + " " + noun + (all == 1 ? "" : "s");
    }

    private static int fewestReplicas(List<Partition> partitions) {
        return partitions.stream().mapToInt(Partition::fewestReplicas).min().orElse(0);
    }
}
