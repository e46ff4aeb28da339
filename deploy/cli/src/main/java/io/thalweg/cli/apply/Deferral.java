package io.thalweg.cli.apply;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FailureReport;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a change that must wait for a broker from delaying a revocation. After such a failure, in the planning or in
 * the run, only the access steps proceed. A grant also waits if it could expose the records of a topic that is still to
 * be deleted. Used by one thread.
 */
final class Deferral {
    private final Set<String> undeleted = new HashSet<>();
    private @Nullable CommandFailure cause;
    private boolean withheld;

    /** Runs work on anything but access, and returns whether it completed. Other failures are thrown. */
    boolean attempt(Runnable work) {
        try {
            work.run();
            return true;
        } catch (ThalwegException | CommandFailure e) {
            FailureReport report = FailureReport.of(e, "thalweg apply --help");
            if (report.exitCode() != ExitCode.UNREACHABLE
                    && report.exitCode() != ExitCode.UNHEALTHY
                    && !report.reason().equals(ErrorReason.NOT_ENOUGH_BROKERS.name())) {
                throw e;
            }
            if (cause == null) {
                cause = new CommandFailure(
                        report.exitCode(), report.reason(), report.message(), report.remedy(), report.details());
            }
            return false;
        }
    }

    void onDeletionPending(String topic) {
        undeleted.add(topic);
    }

    /** Applies those changes of a step that need not wait. */
    void run(Step step, List<Change> changes, Consumer<List<Change>> apply) {
        if (step.isAccess()) {
            List<Change> harmless = changes.stream()
                    .filter(change -> undeleted.stream().noneMatch(change::mayExpose))
                    .toList();
            withheld |= harmless.size() < changes.size();
            apply.accept(harmless);
            return;
        }
        boolean done = cause == null && attempt(() -> apply.accept(changes));
        if (!done && step == Step.DELETE_TOPIC) {
            changes.forEach(change -> onDeletionPending(change.name()));
        }
    }

    /** Throws the first failure, if there was one. */
    void check() {
        if (cause != null) {
            throw cause;
        }
    }

    /** Describes what a complete run has left out. */
    String outcome() {
        return withheld
                ? "revocations are applied, but some new permissions wait"
                : "users, ACLs and quotas are up to date";
    }
}
