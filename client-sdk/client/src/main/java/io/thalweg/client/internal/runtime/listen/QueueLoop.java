package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener of a share group. Its main thread receives records, keeps their locks and sends their outcomes. Workers
 * and the network report to that thread through a mailbox.
 */
final class QueueLoop implements ListenerEngine {
    private static final Logger LOG = LoggerFactory.getLogger(QueueLoop.class);
    private static final long TICK_NANOS = 100_000_000;
    private static final long ACK_CHECK_NANOS = 10_000_000;
    private static final int ACKS_PER_CALL = 2_000;

    /** With more unconfirmed outcomes than this, the listener receives no records. */
    private static final int MAX_UNCONFIRMED = 30_000;

    private final ClientCore core;
    private final ListenerSettings<?, ?> settings;
    private final Mailbox mailbox = new Mailbox();
    private final QueueSuspects suspects = new QueueSuspects();
    private final QueueWorkers workers;
    private final ListenerStatus status;
    private final QueueSetup setup;
    private final HeldRecords held;
    private final QueueDemand demand;
    private final QueueReceiver receiver;
    private final QueueAcknowledger acknowledger;
    private final QueueProcessor<?, ?> processor;
    private volatile boolean started;
    private long shortestLockNanos = Long.MAX_VALUE;
    private int spareWorkers;
    private long lastTickNanos;

    QueueLoop(ClientCore core, ListenerSettings<?, ?> settings, Admin admin, HandlerWatchdog watchdog) {
        this.core = core;
        this.settings = settings;
        workers = new QueueWorkers(settings.concurrency(), core.clocks(), mailbox::wake);
        status = new ListenerStatus(core, settings, workers, () -> started);
        QueueBrokers brokers = new QueueBrokers(core.watch(), core.clocks(), settings.topics());
        setup = new QueueSetup(core, admin, settings, brokers, mailbox, status);
        held = new HeldRecords(core, settings.group(), workers, status, setup::rules);
        demand = new QueueDemand(settings.batchSize(), settings.maxInFlight());
        receiver = new QueueReceiver(core, settings, brokers, mailbox, status, setup::groupMissing);
        acknowledger = new QueueAcknowledger(core, settings.group(), brokers, mailbox, held);
        processor = new QueueProcessor<>(
                settings, core.interceptors(), core.clocks(), setup::rules, new Outcomes(), watchdog);
        lastTickNanos = core.clocks().nowNanos();
    }

    @Override
    public void run() {
        settings.topics().forEach(topic -> core.watch().watch(topic, core.knownIndex()));
        try {
            do {
                round();
                sleep();
            } while (!isDrained() && !status.timeToEnd().isZero());
        } finally {
            held.abandon(acknowledger);
            acknowledger.send(core.clocks().nowNanos(), 1, 0);
        }
    }

    private boolean isDrained() {
        return status.isStopping()
                && held.count() == 0
                && acknowledger.unconfirmed() == 0
                && receiver.requested(core.clocks().nowNanos()) == 0;
    }

    private void round() {
        long now = core.clocks().nowNanos();
        boolean stopping = status.isStopping();
        if (suspects.isWaiting()) {
            startSuspect(now, stopping);
        }
        for (QueueTask surplus : workers.reclaim(now)) {
            status.sent(surplus);
            surplus.locks.forEach(lock -> held.finish(lock, Outcome.UNLOCK, "", acknowledger));
        }
        QueueWorkers.Load load = workers.load();
        spareWorkers = load.spareWorkers();
        demand.observe(now, load.fastTasks());
        if (!stopping) {
            setup.advance(now);
            receive(now);
        } else if (status.isDrainOver()) {
            held.abandon(acknowledger);
        }
        if (now - lastTickNanos >= tickNanos()) {
            lastTickNanos = now;
            tick(now);
        }
        if (acknowledger.unconfirmed() > 0) {
            long lingerNanos = demand.acceptLingerNanos(spareWorkers, receiver.wasFilled(), shortestLockNanos);
            acknowledger.send(now, stopping || suspects.isWaiting() ? 1 : acksPerCall(), lingerNanos);
        }
    }

    /** The workers of a stopping listener return the task without starting it. */
    private void startSuspect(long nowNanos, boolean stopping) {
        boolean quiet = acknowledger.unconfirmed() == 0 && receiver.requested(nowNanos) == 0;
        RecordLock suspect = suspects.takeIfDue(nowNanos, quiet || stopping);
        if (suspect != null) {
            LOG.info(
                    "{} may have crashed earlier workers; the listener receives no records while it runs",
                    Failures.describe(settings.group(), suspect.record()));
            workers.addFirst(new QueueTask(List.of(suspect)));
        }
    }

    private long tickNanos() {
        return Math.min(TICK_NANOS, shortestLockNanos / 6);
    }

    /** With order, the next record of a key waits for the outcome. Short locks could end while their outcomes wait. */
    private int acksPerCall() {
        QueueRules rules = setup.rules();
        return rules.orderedByKey() || tickNanos() < TICK_NANOS ? 1 : Math.min(ACKS_PER_CALL, rules.maxLocks() / 5);
    }

    private void receive(long nowNanos) {
        if (!setup.isDone()) {
            return;
        }
        if (!started && (workers.isPaused() || receiver.hasStarted())) {
            started = true;
        }
        if (workers.isPaused()
                || suspects.blocksReceiving(nowNanos)
                || held.isFull()
                || acknowledger.unconfirmed() > MAX_UNCONFIRMED) {
            return;
        }
        int wanted;
        do {
            wanted = demand.next(spareWorkers, held.count(), receiver.requested(nowNanos));
        } while (wanted > 0 && receiver.ask(wanted, nowNanos, this::received));
    }

    private void received(List<LockedRecord> records) {
        if (records.isEmpty()) {
            return;
        }
        long now = core.clocks().nowNanos();
        shortestLockNanos = Math.min(
                shortestLockNanos, TimeUnit.MILLISECONDS.toNanos(records.get(0).lockMillis()));
        List<RecordLock> locks =
                records.stream().map(record -> new RecordLock(record, now)).toList();
        held.add(locks);
        if (!core.interceptors().isEmpty()) {
            core.interceptors()
                    .received(ConsumerRecords.of(
                            records.stream().map(LockedRecord::record).toList()));
        }
        List<RecordLock> ordinary = new ArrayList<>(locks.size());
        for (RecordLock lock : locks) {
            if (!lock.delivery().suspect()) {
                ordinary.add(lock);
            } else if (!suspects.admit(lock, now)) {
                held.finish(lock, Outcome.UNLOCK, "", acknowledger);
            }
        }
        workers.add(QueueTask.of(ordinary, settings.batchSize()), now);
    }

    private void tick(long nowNanos) {
        held.renew(nowNanos, acknowledger);
        status.polled(setup.isDone() ? receiver.problem(nowNanos) : setup.problem(nowNanos));
        status.committed(acknowledger.problem(nowNanos));
        status.refresh();
    }

    private void sleep() {
        long pauseNanos = demand.pauseNanos(spareWorkers);
        if (pauseNanos > 0) {
            LockSupport.parkNanos(pauseNanos);
        }
        try {
            mailbox.await(acknowledger.unconfirmed() > 0 ? ACK_CHECK_NANOS : tickNanos());
        } catch (InterruptedException e) {
            status.stop();
        }
    }

    @Override
    public void work() {
        workers.work(processor::process);
    }

    @Override
    public ListenerStatus status() {
        return status;
    }

    @Override
    public ListenerMeters meters() {
        return held.meters();
    }

    @Override
    public Dispatcher dispatcher() {
        return workers;
    }

    /** The listener has no resources of its own. */
    @Override
    public void close() {}

    @Override
    public Set<TopicPartition> assignment() {
        return Set.of();
    }

    @Override
    public int inFlight() {
        return held.count();
    }

    @Override
    public int retrying() {
        return workers.resending();
    }

    private final class Outcomes implements QueueOutcomes {

        @Override
        public void finish(RecordLock lock, Outcome outcome, String message) {
            mailbox.post(() -> held.finish(lock, outcome, message, acknowledger));
        }

        @Override
        public void split(QueueTask single) {
            workers.addFirst(single);
        }

        @Override
        public void resend(QueueTask task, ThalwegException problem) {
            status.notSent(task, problem, () -> !task.isHeld(core.clocks().nowNanos()));
            workers.resend(task);
        }

        @Override
        public void sent(QueueTask task) {
            status.sent(task);
        }

        @Override
        public void attempted(long nanos) {
            held.meters().attempted(nanos);
        }

        @Override
        public void fail(ThalwegException cause) {
            status.fail(cause);
        }
    }
}
