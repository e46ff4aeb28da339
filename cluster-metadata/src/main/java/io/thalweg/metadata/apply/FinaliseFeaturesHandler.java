package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.Broker;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Finalises a feature level: the end of a rolling upgrade. Until then every broker does as the level before says, so
 * the old software can come back; afterwards it can't.
 */
final class FinaliseFeaturesHandler {

    private FinaliseFeaturesHandler() {}

    static CommandReply handle(ImageEdit edit, Command.FinaliseFeatures command) {
        int finalised = edit.counters().featureLevel();
        if (command.level() < finalised) {
            return new CommandReply.Rejected(
                    RejectionReason.INVALID_REQUEST,
                    "feature level " + finalised + " is finalised, and cannot be lowered to " + command.level(),
                    Map.of());
        }
        String behind = edit.base().brokers().stream()
                .filter(broker -> level(broker) < command.level())
                .map(broker -> broker.id().toString())
                .collect(Collectors.joining(","));
        if (!behind.isEmpty()) {
            return unsupported("brokers", behind, command.level());
        }
        edit.counters(edit.counters().withFeatureLevel(command.level()));
        return CommandReply.done();
    }

    static CommandReply handle(ImageEdit edit, Command.RaiseFeatureLevel command) {
        edit.counters(edit.counters().withFeatureLevel(Math.max(edit.counters().featureLevel(), command.level())));
        return CommandReply.done();
    }

    /** The rejection of a command that belongs to a level which the cluster does not use yet. */
    static CommandReply notFinalised(int level) {
        return notFinalised("this", level);
    }

    /** The same, saying what it is that needs the level. */
    static CommandReply.Rejected notFinalised(String what, int level) {
        return new CommandReply.Rejected(
                RejectionReason.FEATURE_LEVEL_UNSUPPORTED,
                what + " needs feature level " + level
                        + ": upgrade all brokers, then run `thalweg cluster features --finalise " + level + "`",
                Map.of("level", Integer.toString(level)));
    }

    /** A rejection because of these brokers. */
    static CommandReply unsupported(String key, String brokers, int level) {
        return new CommandReply.Rejected(
                RejectionReason.FEATURE_LEVEL_UNSUPPORTED,
                "feature level " + level + " is above what these brokers support: " + brokers,
                Map.of(key, brokers, "level", Integer.toString(level)));
    }

    private static int level(Broker broker) {
        return broker.registration().featureLevel();
    }
}
