package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.copy.LogName;
import java.util.List;

/** Why a copy cannot go on. None of these removes anything. */
public final class CopyFailures {

    private static final String AGAIN = "delete the topic in the target to copy it again, or skip it with --exclude";

    private CopyFailures() {}

    static CommandFailure foreignRecords(LogName log, long offset) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "TARGET_HAS_RECORDS",
                log + " of the target has a record at offset " + offset + " that this copy did not write",
                "do not produce to the target until the copy is complete; " + AGAIN);
    }

    static CommandFailure otherTopic(String topic, String why) {
        return new CommandFailure(
                ExitCode.REFUSED, "TOPIC_EXISTS", "topic " + topic + " exists in the target, and " + why, AGAIN);
    }

    static CommandFailure targetCut(LogName log, long end, long before) {
        return new CommandFailure(
                ExitCode.FAILED,
                "HISTORY_CHANGED",
                log + " of the target ends at " + end + " but had reached " + before + ": a recovery has lost records",
                AGAIN);
    }

    public static CommandFailure otherHistory(LogName log) {
        return new CommandFailure(
                ExitCode.FAILED,
                "HISTORY_CHANGED",
                log + " of the source lacks records that were copied from it: a recovery has lost them",
                AGAIN);
    }

    public static CommandFailure otherKafkaHistory(LogName log, String evidence) {
        return new CommandFailure(
                ExitCode.FAILED,
                "HISTORY_CHANGED",
                log + " was truncated or replaced in Kafka after it was copied: " + evidence,
                AGAIN);
    }

    public static CommandFailure kafkaOffsetTaken(LogName log, long offset) {
        return new CommandFailure(
                ExitCode.FAILED,
                "OFFSET_TAKEN",
                log + " of the target has already used offset " + offset + ", so the copy cannot keep Kafka's offsets",
                AGAIN);
    }

    static CommandFailure offsetTaken(LogName log, long offset) {
        return new CommandFailure(
                ExitCode.FAILED,
                "OFFSET_TAKEN",
                log + " has used offset " + offset + ", which a copied record needs; below feature level 3, each"
                        + " leader uses an offset, including the first",
                "to keep exact offsets, raise the target to feature level 3, delete the topic and restore again;"
                        + " or continue with --allow-shift");
    }

    public static CommandFailure groupsRunning(List<String> groups) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "GROUP_NOT_EMPTY",
                "nothing was restored, because these groups have members in the target, which would"
                        + " process finished records again: " + Words.printable(String.join(", ", groups)),
                "stop their consumers and run the command again, or add --without-groups");
    }

    static CommandFailure groupsInUse(List<String> groups) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "GROUP_NOT_EMPTY",
                "all records were copied, but the offsets of these groups"
                        + " were not, because they have members in the target: "
                        + Words.printable(String.join(", ", groups)),
                "stop their consumers and run the command again, or add --without-groups");
    }
}
