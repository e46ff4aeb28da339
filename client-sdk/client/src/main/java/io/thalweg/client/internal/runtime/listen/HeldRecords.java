package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.observe.Meter;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The records that a queue's listener has received and not finished. It keeps their locks. Belongs to the loop. */
final class HeldRecords implements QueueAcknowledger.Results {
    private static final Logger LOG = LoggerFactory.getLogger(HeldRecords.class);
    private static final long MAX_BYTES = 64L << 20;

    private final String group;
    private final QueueWorkers workers;
    private final ListenerStatus status;
    private final ListenerMeters meters;
    private final Meter lostLocks;
    private final Supplier<QueueRules> rules;
    private final Set<RecordLock> held = new LinkedHashSet<>();
    private final Set<RecordLock> newlyLost = new HashSet<>();
    private volatile int count;
    private long bytes;
    private int unreportedLosses;
    private boolean warnedOfRenewal;

    HeldRecords(
            ClientCore core, String group, QueueWorkers workers, ListenerStatus status, Supplier<QueueRules> rules) {
        this.group = group;
        this.workers = workers;
        this.status = status;
        this.rules = rules;
        this.meters = new ListenerMeters(core.meters(), group, this::count);
        this.lostLocks = core.meters()
                .counter(
                        "thalweg.listener.lost.locks",
                        "Locks that ended before their outcome was stored",
                        "group",
                        group);
    }

    ListenerMeters meters() {
        return meters;
    }

    /** Any thread may ask. */
    int count() {
        return count;
    }

    boolean isFull() {
        return bytes >= MAX_BYTES;
    }

    void add(List<RecordLock> locks) {
        for (RecordLock lock : locks) {
            held.add(lock);
            bytes += lock.bytes;
        }
        count = held.size();
    }

    /** Gives a record its final outcome, unless it has one. */
    void finish(RecordLock lock, Outcome outcome, String message, QueueAcknowledger acknowledger) {
        if (lock.finished) {
            return;
        }
        lock.finished = true;
        held.remove(lock);
        bytes -= lock.bytes;
        count = held.size();
        if (outcome == Outcome.ACCEPT && !lock.isSkipped()) {
            meters.finished(false);
        }
        if (outcome == Outcome.ACCEPT || !lock.isLost()) {
            acknowledger.add(lock, outcome, message);
        }
    }

    /** Renews the locks that are due, and interrupts the handlers whose locks have ended. */
    void renew(long nowNanos, QueueAcknowledger acknowledger) {
        workers.delayedByRegistry().forEach(lock -> lock.delayedByRegistry = true);
        Set<RecordLock> expiring = new HashSet<>();
        for (RecordLock lock : held) {
            if (lock.delayedByRegistry && lock.isExpiring(nowNanos)) {
                expiring.add(lock); // An expiry would count toward the delivery limit.
            } else if (!lock.isHeld(nowNanos)) {
                lose(lock);
            } else if (!lock.renewing && nowNanos - lock.renewAtNanos >= 0) {
                lock.renewing = true;
                acknowledger.add(lock, Outcome.RENEW, "");
            }
        }
        if (!expiring.isEmpty()) {
            unlock(expiring, acknowledger);
        }
        if (!newlyLost.isEmpty()) {
            workers.interrupt(newlyLost);
            newlyLost.clear();
        }
        if (unreportedLosses > 0) {
            LOG.warn(
                    "group {}: this listener lost the locks of {} records; they may be redelivered",
                    group,
                    unreportedLosses);
            lostLocks.add(unreportedLosses);
            unreportedLosses = 0;
        }
    }

    /** Ends the drain: interrupts the handlers, and returns their records. */
    void abandon(QueueAcknowledger acknowledger) {
        if (held.isEmpty()) {
            return;
        }
        LOG.warn(
                "group {}: {} records did not finish within the drain time; they are interrupted and will be redelivered",
                group,
                held.size());
        unlock(Set.copyOf(held), acknowledger);
    }

    private void unlock(Set<RecordLock> abandoned, QueueAcknowledger acknowledger) {
        for (RecordLock lock : abandoned) {
            finish(lock, Outcome.UNLOCK, "", acknowledger);
            lock.lose();
        }
        workers.interrupt(abandoned);
    }

    private void lose(RecordLock lock) {
        if (!lock.isLost()) {
            lock.lose();
            newlyLost.add(lock);
            unreportedLosses++;
        }
    }

    @Override
    public void applied(RecordLock lock, Outcome outcome, long sentNanos) {
        if (outcome == Outcome.RENEW) {
            lock.startedAt(sentNanos);
        } else if (outcome == Outcome.REJECT) {
            meters.finished(true);
        } else if (outcome == Outcome.RELEASE) {
            if (!rules.get().isLastDelivery(lock.delivery().attempt())) {
                meters.retried();
            } else if (rules.get().hasDeadLetters()) {
                meters.finished(true);
            }
        }
    }

    @Override
    public void refused(RecordLock lock, Outcome outcome, BrokerError error) {
        ErrorReason reason = error.reason();
        if (outcome == Outcome.UNLOCK || (outcome == Outcome.RENEW && lock.finished)) {
            return;
        }
        if (outcome == Outcome.RENEW && reason == ErrorReason.INVALID_REQUEST) {
            if (!warnedOfRenewal) {
                LOG.warn("group {}: handlers must finish within their locks: {}", group, error.message());
            }
            warnedOfRenewal = true;
        } else if (reason == ErrorReason.LOCK_LOST
                || reason == ErrorReason.PARTITION_OUT_OF_RANGE
                || QueueRetries.isTemporary(error)) {
            lose(lock);
        } else if (outcome == Outcome.REJECT) {
            status.fail(Failures.atRecord(
                    group,
                    lock.record(),
                    ErrorReason.HANDLER_FAILED,
                    "could not become a dead letter",
                    error.toException()));
        } else {
            status.fail(
                    Failures.atRecord(group, lock.record(), reason, "could not be acknowledged", error.toException()));
        }
    }
}
