package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicHistory;
import io.thalweg.metadata.model.TopicNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Creates a topic: checks name, settings and placement, and starts its partitions. */
final class CreateTopicHandler {

    private final ImageEdit edit;
    private final Command.CreateTopic command;
    private final NewPartitions partitions;
    private final TopicHistory history;

    private CreateTopicHandler(ImageEdit edit, Command.CreateTopic command, TopicHistory history) {
        this.history = history;
        this.edit = edit;
        this.command = command;
        this.partitions = new NewPartitions(command.topic(), 0, command.replicas());
    }

    static CommandReply handle(ImageEdit edit, Command.CreateTopic command) {
        return handle(edit, command, TopicHistory.NONE);
    }

    static CommandReply handle(ImageEdit edit, Command.CreateTopic command, TopicHistory history) {
        return new CreateTopicHandler(edit, command, history).create();
    }

    private CommandReply create() {
        Topic same = edit.base().topic(command.topic());
        if (same != null && same.name().equals(command.name())) {
            return CommandReply.done();
        }
        CommandReply refusal = identityRefusal(same);
        if (refusal == null) {
            refusal = partitions.refusal(edit, replicas());
        }
        if (refusal != null) {
            return refusal;
        }
        return TopicConfig.parse(command.config()).fold(this::createWith, TopicSettings::refusal);
    }

    private @Nullable CommandReply identityRefusal(@Nullable Topic same) {
        String problem =
                TopicNames.problem(command.name(), command.internal() || TopicNames.isMirrorState(command.name()));
        if (problem != null) {
            return CommandReply.rejected(RejectionReason.INVALID_NAME, problem);
        }
        CommandReply early = command.internal() ? null : TopicSettings.nameRefusal(edit.base(), command.name());
        if (early != null) {
            return early;
        }
        if (edit.base().topic(command.name()) != null) {
            Map<String, String> details = Map.of("topic", command.name());
            String message = "topic '" + command.name() + "' exists";
            return new CommandReply.Rejected(RejectionReason.TOPIC_EXISTS, message, details);
        }
        if (same != null || edit.base().inTrash(command.topic()) || edit.base().tombstone(command.topic()) != null) {
            String message = "topic id " + command.topic() + " was used before";
            return CommandReply.rejected(RejectionReason.INVALID_REQUEST, message);
        }
        return null;
    }

    private int replicas() {
        return command.replicas().isEmpty() ? 0 : command.replicas().get(0).size();
    }

    private CommandReply createWith(TopicConfig config) {
        CommandReply refusal = TopicSettings.levelRefusal(edit.base(), command.config(), Set.of());
        if (refusal == null) {
            refusal =
                    TopicSettings.refusal(config, replicas(), command.replicas().size());
        }
        if (refusal != null) {
            return refusal;
        }
        List<PartitionUid> uids = partitions.put(edit, config.minInsyncReplicas());
        long index = edit.index();
        boolean marked = !command.internal() && edit.counters().featureLevel() >= FeatureLevel.KEY_ORDER;
        edit.create(new Topic(
                command.topic(),
                command.name(),
                command.internal(),
                config,
                index,
                index,
                uids,
                history,
                KeyPlacementState.UNKNOWN,
                marked ? TopicGrowth.NONE.marked(KeyMark.KEYLESS, index) : TopicGrowth.NONE));
        return CommandReply.done();
    }
}
