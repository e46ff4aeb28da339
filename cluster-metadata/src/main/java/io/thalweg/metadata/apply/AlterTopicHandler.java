package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Changes settings of a topic and adds partitions to it. Touches no partition that is there, but to end a reassignment
 * or to keep the minimum of a quorum recovery: what a holder set means does not depend on settings, so it needs no
 * repair when they change.
 */
final class AlterTopicHandler {

    private final ImageEdit edit;
    private final Command.AlterTopic command;
    private final Topic topic;

    private AlterTopicHandler(ImageEdit edit, Command.AlterTopic command, Topic topic) {
        this.edit = edit;
        this.command = command;
        this.topic = topic;
    }

    static CommandReply handle(ImageEdit edit, Command.AlterTopic command) {
        Topic topic = edit.base().topic(command.topic());
        if (topic == null) {
            return DeleteTopicHandler.notFound(command.topic());
        }
        if (topic.internal() && !changesMinimum(edit, topic, command)) {
            return DeleteTopicHandler.internal(topic);
        }
        AlterTopicHandler handler = new AlterTopicHandler(edit, command, topic);
        return topic.config().altered(command.config(), command.reset()).fold(handler::alterTo, TopicSettings::refusal);
    }

    /** Gives a topic its former settings, and a new version even if they are the same. */
    static CommandReply restore(ImageEdit edit, Topic topic, TopicConfig former) {
        return former.altered(Map.of(), Set.of())
                .fold(
                        config -> {
                            CommandReply refusal = TopicSettings.tierRefusal(edit.base(), topic, config);
                            refusal = refusal != null
                                    ? refusal
                                    : TopicSettings.compactionRefusal(edit.base(), topic, config);
                            if (refusal != null) {
                                return refusal;
                            }
                            keepLowerMinimums(edit, topic, config);
                            edit.alter(topic, topic.altered(config, topic.partitions(), edit.index()));
                            return CommandReply.done();
                        },
                        TopicSettings::refusal);
    }

    /** The only change of an internal topic, which follows the number of voters. */
    private static boolean changesMinimum(ImageEdit edit, Topic topic, Command.AlterTopic command) {
        return edit.counters().featureLevel() >= FeatureLevel.QUORUM_RECOVERY
                && (command.config().equals(Map.of(TopicConfig.MIN_INSYNC_REPLICAS, "2"))
                        || (topic.version() > topic.createdIndex()
                                && command.config().equals(Map.of(TopicConfig.MIN_INSYNC_REPLICAS, "1"))))
                && command.reset().isEmpty()
                && command.growth().equals(GrowthTerms.PLAIN)
                && command.added().isEmpty();
    }

    private CommandReply alterTo(TopicConfig config) {
        CommandReply early = TopicSettings.levelRefusal(edit.base(), command.config(), command.reset());
        if (early == null) {
            early = TopicSettings.sizeRefusal(edit.base(), config);
        }
        if (early != null) {
            return early;
        }
        var growth = new GrowthRules(
                topic, config, topic.partitions().size() + command.added().size(), command.growth());
        if (config.equals(topic.config()) && addedAlready() && growth.isCopiedAlready()) {
            return CommandReply.done();
        }
        if (topic.version() != command.version()
                || command.firstAdded() != topic.partitions().size()) {
            Map<String, String> details = Map.of("topic", topic.name());
            String message = "topic '" + topic.name() + "' was altered concurrently";
            return new CommandReply.Rejected(RejectionReason.STALE_VERSION, message, details);
        }
        int replicas = fewestReplicas();
        NewPartitions added = new NewPartitions(topic.id(), command.firstAdded(), command.added());
        CommandReply refusal = added.refusal(edit, replicas);
        if (refusal == null) {
            refusal = TopicSettings.refusal(
                    config, replicas, command.firstAdded() + command.added().size());
        }
        if (refusal == null) {
            refusal = TopicSettings.tierRefusal(edit.base(), topic, config);
        }
        if (refusal == null) {
            refusal = TopicSettings.compactionRefusal(edit.base(), topic, config);
        }
        if (refusal == null) {
            refusal = growth.refusal(edit.counters().featureLevel());
        }
        if (refusal != null) {
            return refusal;
        }
        List<PartitionUid> all = new ArrayList<>(topic.partitions());
        all.addAll(added.put(edit, config.minInsyncReplicas()));
        keepLowerMinimums(edit, topic, config);
        GrowthRules.store(edit, topic, topic.altered(config, all, edit.index()).with(growth.result(edit)));
        endReassignments();
        return CommandReply.done();
    }

    /** Only a higher {@code min.insync.replicas} may stop the writes to a partition that a survivor serves alone. */
    private static void keepLowerMinimums(ImageEdit edit, Topic topic, TopicConfig config) {
        if (edit.counters().featureLevel() < FeatureLevel.LONE_SURVIVOR
                || config.minInsyncReplicas() > topic.config().minInsyncReplicas()) {
            return;
        }
        for (PartitionUid uid : topic.partitions()) {
            Partition partition = edit.partition(uid);
            if (partition != null && partition.minInsyncReplicas(topic) < config.minInsyncReplicas()) {
                edit.put(partition.regrowing(edit.index()));
            }
        }
    }

    /** Whether the partitions are there, placed as wanted: this very command was applied before. */
    private boolean addedAlready() {
        for (int at = 0; at < command.added().size(); at++) {
            Partition partition = partition(command.firstAdded() + at);
            List<BrokerId> wanted = command.added().get(at);
            if (partition == null || !partition.replicas().equals(wanted)) {
                return false;
            }
        }
        return true;
    }

    /** With fewer holders needed a reassignment that was turned back may be complete. */
    private void endReassignments() {
        for (PartitionUid uid : topic.partitions()) {
            Partition partition = edit.partition(uid);
            if (partition != null) {
                edit.replace(partition, Reassignments.finish(edit, partition));
            }
        }
    }

    private @Nullable Partition partition(int index) {
        boolean there = index >= 0 && index < topic.partitions().size();
        return there ? edit.partition(topic.partitions().get(index)) : null;
    }

    private int fewestReplicas() {
        int fewest = Integer.MAX_VALUE;
        for (PartitionUid uid : topic.partitions()) {
            Partition partition = edit.partition(uid);
            fewest = partition == null ? fewest : Math.min(fewest, partition.fewestReplicas());
        }
        return fewest;
    }
}
