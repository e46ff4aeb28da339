package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.InertSettings;
import io.thalweg.metadata.model.InvalidSetting;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.TopicSetting;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What is refused about the name and the settings of a topic, whatever command brings them. */
public final class TopicSettings {

    private TopicSettings() {}

    /** Why a client's topic can't have this valid name at the cluster's feature level, or null. */
    public static CommandReply.@Nullable Rejected nameRefusal(ClusterImage image, String name) {
        if (TopicNames.isMirrorState(name) && image.counters().featureLevel() < FeatureLevel.STANDBY) {
            return FinaliseFeaturesHandler.notFinalised("a standby", FeatureLevel.STANDBY);
        }
        if (!TopicNames.needsLaterLevel(name, image.counters().featureLevel())) {
            return null;
        }
        CommandReply.Rejected early =
                FinaliseFeaturesHandler.notFinalised("a topic name that starts with '__'", FeatureLevel.KAFKA_TOPICS);
        return new CommandReply.Rejected(RejectionReason.INVALID_NAME, early.message(), early.details());
    }

    /** Why these settings can't be taken at the cluster's feature level, or null. */
    public static CommandReply.@Nullable Rejected levelRefusal(
            ClusterImage image, Map<String, String> changes, Set<String> reset) {
        if (image.counters().featureLevel() < FeatureLevel.KAFKA_RUNBOOKS) {
            for (Map.Entry<String, String> change : new TreeMap<>(changes).entrySet()) {
                if (InertSettings.needsRunbooksLevel(change.getKey(), change.getValue())) {
                    return FinaliseFeaturesHandler.notFinalised(
                            "this value of " + change.getKey(), FeatureLevel.KAFKA_RUNBOOKS);
                }
            }
        }
        for (Map.Entry<String, String> change : new TreeMap<>(changes).entrySet()) {
            if (image.counters().featureLevel() < FeatureLevel.TIERING
                    && TierConfig.needsTieringLevel(change.getKey(), change.getValue())) {
                return FinaliseFeaturesHandler.notFinalised("this value of " + change.getKey(), FeatureLevel.TIERING);
            }
        }
        String later = Stream.concat(changes.keySet().stream(), reset.stream())
                .filter(name -> TopicSetting.isAbove(image.counters().featureLevel(), name))
                .min(Comparator.naturalOrder())
                .orElse(null);
        if (later != null) {
            return FinaliseFeaturesHandler.notFinalised("topic setting " + later, TopicSetting.levelOf(later));
        }
        if (image.counters().featureLevel() < FeatureLevel.DECLARED_SIZES
                && TopicConfig.parse(changes) instanceof TopicConfigParse.Valid valid
                && valid.config().needsDeclaredSizesLevel()) {
            return sizeRefusal(image, valid.config());
        }
        if (TopicConfig.allowsLargeBatches(changes) && image.counters().featureLevel() < FeatureLevel.KAFKA_TOPICS) {
            return FinaliseFeaturesHandler.notFinalised(
                    TopicConfig.MAX_MESSAGE_BYTES + " above 8 MiB", FeatureLevel.KAFKA_TOPICS);
        }
        boolean early = image.counters().featureLevel() < FeatureLevel.COMPACTION
                && TopicConfig.namesCompaction(changes, reset);
        return early ? FinaliseFeaturesHandler.notFinalised("log compaction", FeatureLevel.COMPACTION) : null;
    }

    /** Why the feature level rules out this size limit, which depends on the cleanup policy; or null. */
    static CommandReply.@Nullable Rejected sizeRefusal(ClusterImage image, TopicConfig config) {
        if (image.counters().featureLevel() >= FeatureLevel.DECLARED_SIZES || !config.needsDeclaredSizesLevel()) {
            return null;
        }
        String limit = config.cleanupPolicy().compacts() ? " above 8 MiB in a compacted topic" : " above 15 MiB";
        String key = TopicConfig.MAX_MESSAGE_BYTES;
        CommandReply.Rejected early = FinaliseFeaturesHandler.notFinalised(key + limit, FeatureLevel.DECLARED_SIZES);
        // Programs expect the reason and the details with which earlier releases reject these values.
        return new CommandReply.Rejected(
                RejectionReason.INVALID_CONFIG, early.message(), Map.of("key", key, "nearest", key));
    }

    /** Why the topic's segments in object storage rule out these settings, or null. */
    static @Nullable CommandReply tierRefusal(ClusterImage image, Topic topic, TopicConfig next) {
        boolean compacts = next.cleanupPolicy().compacts();
        if (!(compacts || next.keyIndex())
                || topic.partitions().stream()
                        .map(image::partition)
                        .allMatch(partition ->
                                partition == null || partition.tier().isEmpty())) {
            return null;
        }
        String key = compacts ? TopicConfig.CLEANUP_POLICY : TopicConfig.KEY_INDEX;
        String message = "topic '" + topic.name() + "' cannot be " + (compacts ? "compacted" : "indexed")
                + " while it has records in object storage; set "
                + TierConfig.ENABLE + "=false, and trim those records with --now or let them expire";
        return refusal(new InvalidSetting(key, key, message));
    }

    /** Why the records of moved keys rule out these settings, or null. A child's tombstone would not delete them. */
    static @Nullable CommandReply compactionRefusal(ClusterImage image, Topic topic, TopicConfig next) {
        if (!strandsValues(image, topic, next) || strandsValues(image, topic, topic.config())) {
            return null;
        }
        String key = topic.config().keyIndex() && !next.keyIndex() ? TopicConfig.KEY_INDEX : TopicConfig.CLEANUP_POLICY;
        String message = "topic '" + topic.name() + "' has records of keys that have since moved to added partitions,"
                + " and compaction removes those only with a key index from before the growth; trim the former"
                + " partitions to their fences with --now, copy the records with `thalweg topic copy`, or accept that"
                + " deleted keys keep their values with " + TopicConfig.KEY_ORDER + "=none";
        return refusal(new InvalidSetting(key, key, message));
    }

    private static boolean strandsValues(ClusterImage image, Topic topic, TopicConfig config) {
        if (!config.cleanupPolicy().compacts() || !config.keyOrder()) {
            return false;
        }
        List<Split> followed = config.keyIndex() ? topic.lineage().growth().splits() : List.of();
        return topic.growth().splits().stream()
                .filter(split -> !split.copied() && !followed.contains(split))
                .anyMatch(split -> IntStream.range(split.formerCount(), split.count())
                        .anyMatch(child -> hasMovedRecords(image, topic, split, child)));
    }

    private static boolean hasMovedRecords(ClusterImage image, Topic topic, Split split, int child) {
        if (split.fenceOf(child) == Split.UNSET) {
            return true;
        }
        int heir = child;
        for (int ancestor : topic.growth().ancestorsOf(child)) {
            Partition partition = image.partition(topic.partitions().get(ancestor));
            long fence = Objects.requireNonNull(topic.growth().originOf(heir)).fenceOf(heir);
            long absorbed = topic.growth().absorbed().getOrDefault(new TopicGrowth.Kin(ancestor, child), 0L);
            if (absorbed != TopicGrowth.ALL && (partition == null || partition.trimmedTo() < fence)) {
                return true;
            }
            heir = ancestor;
        }
        return false;
    }

    /** Why these settings rule out further partitions, or null. */
    static @Nullable CommandReply growthRefusal(Topic topic, TopicConfig next) {
        String key = TopicConfig.KEY_INDEX;
        String message = "topic '" + topic.name() + "' cannot get more partitions with " + key + "=true, because"
                + " lookups would miss the earlier records of moved keys; "
                + (topic.config().keyIndex() ? "" : "add the index in an earlier change and ")
                + "choose a multiple of " + topic.partitions().size() + " at feature level " + FeatureLevel.KEY_ORDER
                + ", or copy the records to a new topic with `thalweg topic copy`";
        return next.keyIndex() ? refusal(new InvalidSetting(key, key, message)) : null;
    }

    /** Why a topic with so many replicas and partitions can't have these settings, or null. */
    static @Nullable CommandReply refusal(TopicConfig config, int replicas, int partitions) {
        int maxLength = ThrottledReplicas.maxLength(partitions);
        for (String list : List.of(ThrottledReplicas.LEADERS, ThrottledReplicas.FOLLOWERS)) {
            if (config.inert().getOrDefault(list, "").length() > maxLength) {
                return refusal(new InvalidSetting(
                        list,
                        list,
                        list + " exceeds this topic's limit of " + maxLength + " characters; use * for all replicas"));
            }
        }
        if (config.minInsyncReplicas() <= replicas) {
            return null;
        }
        String key = TopicConfig.MIN_INSYNC_REPLICAS;
        String message = key + " " + config.minInsyncReplicas() + " exceeds the " + replicas + " replicas";
        return refusal(new InvalidSetting(key, key, message));
    }

    static CommandReply refusal(InvalidSetting problem) {
        Map<String, String> details = Map.of("key", problem.key(), "nearest", problem.nearest());
        return new CommandReply.Rejected(RejectionReason.INVALID_CONFIG, problem.message(), details);
    }
}
