package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Map;

/** Why a copy cannot go on. None of these removes anything. */
public final class CopyFailures {

    /** Applications may be using the target's topic, or it may have the only copy of its records. */
    private static final String AGAIN = "skip the topic with --exclude, or copy it into another cluster; a restore can"
            + " give it another name with --prefix (docs/operations/move.md#topics-that-stay-behind)";

    private static final String AFTER_ROLLBACK = "if the source has gone back to an older state, the target is newer:"
            + " use it with `thalweg cluster promote`; otherwise, skip this topic with --exclude";

    private static final Map<String, String> IN_SOURCE = Map.of("cluster", "source");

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
                AFTER_ROLLBACK,
                IN_SOURCE);
    }

    public static CommandFailure otherKafkaHistory(LogName log, String evidence) {
        return new CommandFailure(
                ExitCode.FAILED,
                "HISTORY_CHANGED",
                log + " was truncated or replaced in Kafka after it was copied: " + evidence,
                AFTER_ROLLBACK,
                IN_SOURCE);
    }

    /** Whether the source has lost records that were copied, so that its other topics and offsets may be old too. */
    static boolean isRollback(RuntimeException failure) {
        return failure instanceof CommandFailure own && own.details().equals(IN_SOURCE);
    }

    public static CommandFailure emptySource() {
        return new CommandFailure(
                ExitCode.REFUSED,
                "SOURCE_EMPTY",
                "the source has no topic that can be copied, so the target keeps its last cut",
                "if the source has lost its data, stop the mirror and run `thalweg cluster promote` in the target");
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
                log + " has used offset " + offset + ", which a copied record needs",
                "to keep exact offsets, restore again with --prefix; or continue with --allow-shift");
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
