package io.thalweg.broker.replication;

import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaAction.ChangeLogs;
import io.thalweg.broker.replication.view.LogCondition;
import io.thalweg.broker.replication.view.LogOffer;
import io.thalweg.broker.replication.view.RecoveredLog;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the log of a compacted partition without a moment at which the replica has no usable copy.
 *
 * <p>A log that begins again is <i>incomplete</i>: the older keys are in the leader's clean section, which arrives
 * last. Until then the replica keeps its <i>previous</i> log too. The previous log
 *
 * <ul>
 *   <li>becomes the current one again if a recovery makes this replica the leader, and the two change places;
 *   <li>is deleted when the current log is complete, or when the disk has no room for both. If it has not reached
 *       the epoch of the latest recovery, it is copied to quarantine first, and kept if it is damaged.
 * </ul>
 *
 * <p>A log is marked complete no later than in the write that lets the replica join the holders. So an incomplete log
 * never holds a record whose commit relied on this replica.
 */
final class LogReplacement {
    /** Pause after a failed copy to quarantine, as a multiple of {@code retryMillis}. */
    private static final int RETRY_FACTOR = 100;

    private final ReplicaContext context;
    /** Makes a log; the flag selects the second of the store's two logs. */
    private final BiFunction<RecoveredLog, Boolean, ReplicaLog> factory;

    private ReplicaLog current;
    private @Nullable ReplicaLog previous;
    private boolean currentIsSecond;
    private boolean previousInQuarantine;
    private boolean spaceNeeded;
    private boolean previousDamaged;
    private boolean copying;
    private long retryAtMillis = Long.MIN_VALUE;

    LogReplacement(
            ReplicaContext context,
            BiFunction<RecoveredLog, Boolean, ReplicaLog> factory,
            RecoveredLog current,
            @Nullable RecoveredLog previous) {
        this.context = context;
        this.factory = factory;
        this.current = factory.apply(current, false);
        this.previous = previous == null ? null : factory.apply(previous, true);
        this.previousDamaged = previous != null && previous.condition() == LogCondition.UNREADABLE;
    }

    ReplicaLog current() {
        return current;
    }

    /** Whether {@link #beginAgain} may be called. If not, the previous log must reach the quarantine first. */
    boolean isReady() {
        return previous == null || previousDamaged || !isWorthKeeping();
    }

    /**
     * Resets or wipes the log, after setting it aside if it is a usable copy of a compacted partition.
     *
     * @param drop resets or wipes {@link #current}
     */
    void beginAgain(Runnable drop) {
        if (wouldSetAside()) {
            current.persist(context.outbox());
            previousInQuarantine = context.recoveredCuts().hasCopiedWholeLog();
            spaceNeeded = false;
            exchangeFor(factory.apply(RecoveredLog.empty(), !currentIsSecond), ChangeLogs.Step.SET_ASIDE);
        }
        dropCurrent(drop);
    }

    /** Whether {@link #beginAgain} would continue in the other stored log. */
    boolean wouldSetAside() {
        return isWorthKeeping() && previous == null;
    }

    /** As {@link #beginAgain}, for a log that is not usable. */
    void dropCurrent(Runnable drop) {
        boolean olderStateArrivesLast = isCompacted() || context.view().internal();
        drop.run();
        current.incomplete(previous != null || (olderStateArrivesLast && current.logStart() > 0), context.outbox());
    }

    private boolean isWorthKeeping() {
        return isCompacted() && isUsable(current);
    }

    /** The tables of an internal topic are bound to one log. */
    private boolean isCompacted() {
        return (context.view().compacted() || current.isIncomplete())
                && !context.view().internal();
    }

    private static boolean isUsable(ReplicaLog log) {
        return !log.isIncomplete() && log.logEnd() > log.logStart();
    }

    private void exchangeFor(ReplicaLog next, ChangeLogs.Step step) {
        previous = current;
        previousDamaged = false;
        current = next;
        currentIsSecond = !currentIsSecond;
        context.recoveredCuts().logExchanged();
        context.outbox().add(new ChangeLogs(step));
    }

    /** The current log has a clean section, or everything that the leader has committed. */
    void completed() {
        if (current.isIncomplete()) {
            current.incomplete(false, context.outbox());
            disposeIfDue();
        }
    }

    /** Only a recovery elects a replica whose log is incomplete, and it has chosen the log of {@link #offer}. */
    void beforeLeading() {
        ReplicaLog fallback = fallback();
        if (fallback != null) {
            current.persist(context.outbox());
            previousInQuarantine = false;
            spaceNeeded = false;
            exchangeFor(fallback, ChangeLogs.Step.RESTORE);
            current.damaged(false, context.outbox());
        }
        current.incomplete(false, context.outbox());
    }

    /** The previous log, if the replica would lead with it. */
    private @Nullable ReplicaLog fallback() {
        ReplicaLog kept = previous;
        return kept != null && current.isIncomplete() && isUsable(kept) && !copying ? kept : null;
    }

    /** As {@link PartitionReplica#offer}. */
    LogOffer offer() {
        ReplicaLog fallback = context.leader() == null ? fallback() : null;
        if (fallback != null) {
            return offerOf(fallback, fallback.reachedEpoch(), fallback.condition() != LogCondition.WHOLE);
        }
        return offerOf(current, current.isIncomplete() && current.logStart() > 0 ? 0 : current.reachedEpoch(), false);
    }

    private static LogOffer offerOf(ReplicaLog log, long lastEpoch, boolean damaged) {
        return new LogOffer(
                lastEpoch,
                log.logStart(),
                log.highWatermark(),
                log.logEnd(),
                log.durableEnd() == log.logEnd(),
                damaged);
    }

    /** The disk has no room for the current log. A replica that kept both would never catch up. */
    void needsSpace() {
        spaceNeeded = previous != null;
        disposeIfDue();
    }

    /** Deletes the previous log if it is not needed any more, or asks for its copy to quarantine. */
    void disposeIfDue() {
        ReplicaLog kept = previous;
        if (kept == null
                || !context.hasView()
                || copying
                || context.recoveredCuts().copying()) {
            return;
        }
        boolean replaced = !current.isIncomplete() && current.reachedEpoch() > 0;
        if (!replaced && !spaceNeeded && (previousDamaged || isUsable(kept))) {
            return;
        }
        long recovery = context.view().recoveryEpoch();
        if (previousDamaged && recovery > 0) {
            return;
        }
        boolean mayBeLost = kept.logEnd() > kept.logStart() && kept.reachedEpoch() < recovery;
        if (previousInQuarantine || !mayBeLost) {
            previous = null;
            spaceNeeded = false;
            context.outbox().add(new ChangeLogs(ChangeLogs.Step.DELETE_PREVIOUS));
        } else if (context.nowMillis() >= retryAtMillis) {
            copying = true;
            context.outbox().add(new ReplicaAction.Quarantine(kept.logStart(), kept.logEnd(), recovery, true));
        }
    }

    /** As {@link PartitionReplica#onPreviousQuarantined}. */
    void copyEnded(boolean mayDelete) {
        copying = false;
        previousInQuarantine = mayDelete;
        retryAtMillis = mayDelete
                ? Long.MIN_VALUE
                : context.nowMillis() + RETRY_FACTOR * context.settings().retryMillis();
        disposeIfDue();
    }

    /** As {@link PartitionReplica#onPreviousDamaged}. */
    void copyFoundDamage() {
        copying = false;
        previousDamaged = true;
    }

    /** As {@link ReplicaLog#written}, for both logs. */
    void written(long sequence) {
        current.written(sequence);
        if (previous != null) {
            previous.written(sequence);
        }
    }

    /** As {@link ReplicaLog#synced}, for both logs. Returns the result of the current log. */
    boolean synced(long sequence) {
        if (previous != null) {
            previous.synced(sequence);
        }
        return current.synced(sequence);
    }
}
