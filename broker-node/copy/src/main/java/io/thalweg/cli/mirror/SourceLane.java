package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.OfflineTopics;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.copy.LogName;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A log whose topic may be deleted, unavailable or set aside without ending the run. For one thread at a time. */
final class SourceLane implements CopyLane {
    private final MirroredLog log;
    private final Predicate<LogName> isDeleted;
    private final CopyReport report;
    private final MirroredLog.Rules rules;
    private OptionalLong failingSinceMillis = OptionalLong.empty();

    SourceLane(MirroredLog log, Predicate<LogName> isDeleted, CopyReport report, MirroredLog.Rules rules) {
        this.log = log;
        this.isDeleted = isDeleted;
        this.report = report;
        this.rules = rules;
    }

    MirroredLog log() {
        return log;
    }

    @Override
    public StepResult copy(Cut cut) {
        if (!cut.decided().logs().containsKey(log.name())) {
            return StepResult.DONE;
        }
        try {
            StepResult result = attempt(() -> log.copy(cut), StepResult.DONE);
            failingSinceMillis = OptionalLong.empty();
            return result;
        } catch (RetriableException e) {
            long now = rules.wallMillis().getAsLong();
            long since = failingSinceMillis.orElse(now);
            // The next cut may leave this topic out.
            if (rules.continuous()
                    && RetryNotes.Side.of(e) == RetryNotes.Side.SOURCE
                    && Math.abs(now - since) >= OfflineTopics.GRACE_MILLIS) {
                failingSinceMillis = OptionalLong.empty();
                return StepResult.OUTDATED;
            }
            failingSinceMillis = OptionalLong.of(since);
            throw e;
        }
    }

    @Override
    public boolean follow() {
        return attempt(log::follow, false);
    }

    @Override
    public StepResult publish() {
        return attempt(log::publish, StepResult.DONE);
    }

    private <T> T attempt(Supplier<T> step, T otherwise) {
        String topic = log.name().partition().topic();
        try {
            return report.isIncomplete(topic) ? otherwise : step.get();
        } catch (CommandFailure | ThalwegException e) {
            if (e instanceof RetriableException || !rules.continuous() || !isDeleted.test(log.name())) {
                report.setAside(topic, e);
            }
            return otherwise;
        }
    }
}
