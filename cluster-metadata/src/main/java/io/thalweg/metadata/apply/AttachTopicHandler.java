package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicNames;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates a topic with inherited roots. */
final class AttachTopicHandler {

    private AttachTopicHandler() {}

    static CommandReply handle(ImageEdit edit, TierChange.Attach change) {
        if (edit.counters().featureLevel() < FeatureLevel.ATTACHED_TOPICS) {
            return FinaliseFeaturesHandler.notFinalised("attaching a topic", FeatureLevel.ATTACHED_TOPICS);
        }
        String problem = edit.tiering() == null
                ? "tiering is not enabled; run `thalweg cluster tiering enable` first"
                : problem(change);
        if (problem != null) {
            return CommandReply.rejected(RejectionReason.INVALID_CONFIG, problem);
        }
        int firstUid = edit.counters().nextPartitionUid();
        CommandReply reply = CreateTopicHandler.handle(edit, change.topic());
        // A repeated command creates no partitions, and must not reset their roots.
        if (edit.counters().nextPartitionUid() > firstUid) {
            // The inherited records may have keys.
            new ChangeGrowthHandler(
                            edit,
                            Objects.requireNonNull(
                                    edit.storedTopic(change.topic().topic())))
                    .store(TopicGrowth.NONE);
            for (TierSource.Log log : change.source().logs()) {
                Partition created = Objects.requireNonNull(edit.partition(new PartitionUid(firstUid + log.index())));
                edit.put(created.tiered(change.source().inheritedRoot(log), log.logStart())
                        .trimmed(log.logStart(), log.requestedTrim()));
            }
        }
        return reply;
    }

    private static @Nullable String problem(TierChange.Attach change) {
        Command.CreateTopic topic = change.topic();
        boolean compacts = TopicConfig.parse(topic.config())
                .fold(config -> config.cleanupPolicy().compacts(), invalid -> false);
        if (compacts || topic.internal() || TopicNames.isMirrorState(topic.name())) {
            return "a compacted or internal topic cannot have tiered records";
        }
        if (TopicConfig.parse(topic.config()).fold(TopicConfig::keyIndex, invalid -> false)) {
            return "a topic with " + TopicConfig.KEY_INDEX + "=true cannot have tiered records";
        }
        for (TierSource.Log log : change.source().logs()) {
            if (log.index() >= topic.replicas().size()) {
                return "the topic has no partition " + log.index();
            }
            if (log.root().inheritance().origins().size() >= Inheritance.MAX_ORIGINS) {
                return "the source is itself attached to " + Inheritance.MAX_ORIGINS + " tiers; replay its records";
            }
        }
        return null;
    }
}
