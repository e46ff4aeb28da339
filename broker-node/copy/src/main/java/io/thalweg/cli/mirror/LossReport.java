package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.copy.LogName;
import java.time.Instant;
import java.util.function.Consumer;

/** Stops the mirror when the copy lacks something, or prints a note if the operator has accepted losses. */
record LossReport(boolean skipLost, Consumer<String> notes) implements Losses {
    @Override
    public void lost(LogName log, long from, long to) {
        report(
                "RECORDS_EXPIRED",
                "the source has deleted offsets " + from + " to " + (to - 1) + " of " + log
                        + " before they were copied",
                "increase the retention of the source, and add" + " --skip-lost to continue without these records");
    }

    @Override
    public void missedTombstones(LogName log, Instant synced) {
        report(
                "TOMBSTONES_EXPIRED",
                "the source may have removed tombstones of " + log + " before they were copied: the copy was last"
                        + " current at " + synced + ", about delete.retention.ms or longer ago, so the target may keep"
                        + " deleted keys",
                "raise delete.retention.ms, and add --skip-lost to keep such keys; for an exact copy, see"
                        + " docs/operations/move.md#topics-that-stay-behind");
    }

    @Override
    public void tooLarge(LogName log, long offset) {
        report(
                "RECORD_TOO_LARGE",
                "the record at offset " + offset + " of " + log + " cannot be copied, because it exceeds 16,000,000"
                        + " bytes even when compressed",
                "add --skip-lost to leave its offset empty, or skip the topic with --exclude");
    }

    private void report(String reason, String what, String remedy) {
        if (!skipLost) {
            throw new CommandFailure(ExitCode.FAILED, reason, what, remedy);
        }
        notes.accept(what);
    }
}
