package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;

/**
 * Interprets the reply to one of several copies of a command. Another copy may be the cause of a rejection, or may yet
 * succeed. A rejection therefore becomes a success if the change is known to be made, and otherwise {@code TIMED_OUT}.
 */
final class DuplicateReplies {

    private DuplicateReplies() {}

    static CommandReply resolve(Command command, CommandReply reply, ClusterImage image) {
        if (reply instanceof CommandReply.Rejected rejected) {
            return isDone(command, rejected.reason(), image) ? CommandReply.done() : Proposed.unknown(rejected);
        }
        if (reply instanceof CommandReply.Accepted accepted && !accepted.items().isEmpty()) {
            return CommandReply.items(accepted.items().stream()
                    .map(item -> item.accepted() ? item : ItemOutcome.rejected(RejectionReason.TIMED_OUT))
                    .toList());
        }
        return reply;
    }

    /** For the other commands, apply itself accepts a duplicate while the change is in effect. */
    private static boolean isDone(Command command, RejectionReason reason, ClusterImage image) {
        if (command instanceof Command.RecoverLeader recover) {
            Partition partition = image.partition(recover.partition());
            return partition != null
                    && partition.recoveries().stream()
                            .anyMatch(recovery -> recovery.epoch() > recover.version()
                                    && recovery.reason().equals(recover.reason())
                                    && recovery.evidence().equals(recover.evidence())
                                    && (recover.chosen() == null
                                            || recovery.leader().equals(recover.chosen())));
        }
        // The topic existed when the command was planned, so it has been deleted and its tombstone removed.
        return command instanceof Command.DeleteTopic && reason == RejectionReason.TOPIC_NOT_FOUND;
    }
}
