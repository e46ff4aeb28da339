package io.thalweg.broker.runtime.link;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;

/**
 * A command that was applied; the reply may be a rejection.
 *
 * @param index log index at which it was applied
 * @param reply what the apply said
 * @param duplicated another copy of the command may have been applied, or may be applied later, so a rejection does not
 *     prove that the command has no effect
 */
public record Proposed(long index, CommandReply reply, boolean duplicated) {

    /** Turns the rejection of one copy of a command into an unknown outcome. */
    public static CommandReply.Rejected unknown(CommandReply.Rejected last) {
        return CommandReply.rejected(
                RejectionReason.TIMED_OUT,
                "The change may have taken effect; check the current state. It was sent to the metadata leader more"
                        + " than once, and one copy failed with " + last.reason() + ": " + last.message());
    }
}
