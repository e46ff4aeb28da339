package io.thalweg.broker.simulation.share;

import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ScheduledRecords;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.share.LedPartitions.Leadership;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** A partition of the queue's topic: its log, its workers, its leader, and deposed leaders that workers still reach. */
final class ModelPartition {
    private static final long MAX_DEPOSED_MILLIS = 8_000;
    private static final int WORKERS = 3;

    final ShareKey key;
    final ModelLog log;
    final ShareOracle oracle;
    final List<ModelWorker> workers = new ArrayList<>();

    private final World world;
    private final SimClock clock;
    private final PartitionId id;
    private QueueBroker leader;
    private long epoch;

    /** @param mustReadAll whether the queue must start at offset 0, regardless of its settings */
    ModelPartition(World world, PartitionId id, boolean mustReadAll) {
        this.world = world;
        this.id = id;
        clock = world.clock;
        key = new ShareKey(World.GROUP, id);
        log = new ModelLog(world, id.topic());
        oracle = new ShareOracle(world, key, log, mustReadAll);
        leader = world.cluster.any(world.brokers);
        lead();
        for (int index = 0; index < WORKERS; index++) {
            var worker = new ModelWorker(world, this, index);
            workers.add(worker);
            clock.in(clock.between(0, 400), worker::poll);
        }
    }

    QueueBroker leader() {
        return leader;
    }

    /** Returns the broker to which a worker turns. */
    QueueBroker route() {
        QueueBroker other = world.cluster.any(world.brokers);
        return other.partitions.led.containsKey(id) ? other : leader;
    }

    void change(Consumer<ModelLog> change) {
        change.accept(log);
        leader.partitions.wake(id);
    }

    /** A lease depends on clocks, so some deposed leaders keep theirs. Stored locks must hold regardless. */
    boolean hasStaleLease(QueueBroker broker) {
        Leadership view = broker.partitions.led.get(id);
        return !broker.equals(leader) && view != null && view.leased;
    }

    void failOver() {
        QueueBroker former = leader;
        Leadership view = Objects.requireNonNull(former.partitions.led.get(id));
        leader = world.cluster.any(world.brokers);
        boolean lingers = !leader.equals(former) && clock.chance(0.7);
        view.leased = lingers && clock.chance(0.6);
        former.isolated = lingers && clock.chance(0.3);
        former.slow = lingers;
        clock.in(lingers ? clock.between(0, MAX_DEPOSED_MILLIS) : 0, () -> {
            former.partitions.led.remove(id, view);
            former.partitions.wake(id);
            former.isolated = false;
            former.slow = false;
        });
        lead();
    }

    private void lead() {
        QueueBroker elected = leader;
        var view = new Leadership(this, ++epoch);
        clock.note("partition %d: epoch %d on %s", id.index(), epoch, elected);
        elected.isolated = false;
        elected.slow = false;
        elected.partitions.led.put(id, view);
        elected.partitions.wake(id);
        clock.in(clock.delay(50, 1_000), () -> {
            view.maxHighWatermark = Long.MAX_VALUE;
            elected.partitions.wake(id);
        });
    }

    void delete() {
        workers.forEach(ModelWorker::retire);
        for (QueueBroker broker : world.brokers) {
            broker.partitions.led.remove(id);
            broker.partitions.wake(id);
        }
    }

    /** Sends accepts with receipts that the leader has not issued. If one finishes its record, Q1 fails. */
    void forgeReceipts() {
        oracle.lastReceipt().ifPresent(real -> {
            long offset = real.offset();
            // Without order, a later owner cannot know how often an earlier one has delivered a record.
            int count = oracle.isKeyed(real) ? 1_000 : 0;
            List<Acknowledgement> forged = Stream.<LockClaim>of(
                            new LockClaim.Delivery(real.stateEpoch(), real.ownerEpoch(), count),
                            new LockClaim.Delivery(real.stateEpoch(), Long.MAX_VALUE, real.deliveryCount()),
                            new LockClaim.Delivery(0, real.ownerEpoch(), real.deliveryCount()),
                            new LockClaim.Delivery(Long.MAX_VALUE, real.ownerEpoch(), real.deliveryCount()),
                            new LockClaim.Member("stranger"))
                    .map(claim ->
                            new Acknowledgement(offset, offset, claim, ShareOutcome.ACCEPT, OptionalInt.empty(), ""))
                    .toList();
            leader.call("forged accept", leaders -> leaders.acknowledge(key, forged), results -> {});
        });
    }

    /** Cancels some job that was sent with a delay. */
    void cancelJob() {
        List<ModelLog.Job> delayed =
                log.jobsFrom(0).stream().filter(job -> job.isDueAfter(0)).toList();
        if (delayed.isEmpty()) {
            return;
        }
        ModelLog.Job job = world.cluster.any(delayed);
        LongConsumer confirmed = oracle.canceling(job);
        QueueBroker broker = route();
        broker.call("cancel", leaders -> leaders.cancel(key, job.offset()), done -> {
            clock.note("administrator: cancellation of %d is %s", job.offset(), done);
            world.reachIf(done, Situation.CANCELED);
            if (done) {
                confirmed.accept(broker.stateEpoch(key));
            }
        });
    }

    /** Lets retention remove some jobs, each as soon as the leader has saved it. */
    void expire() {
        expireBelow(clock.between(log.start(), log.end()));
    }

    private void expireBelow(long endOffset) {
        if (log.start() >= endOffset || !world.isFaulty() || !oracle.hasStarted()) {
            return;
        }
        QueueBroker broker = leader;
        oracle.rescuing(endOffset);
        broker.call("rescue", leaders -> leaders.rescue(key, endOffset), saved -> {
            clock.note("retention: %d of %d is saved", saved, endOffset);
            oracle.rescued(broker.stateEpoch(key), saved);
            world.reachIf(saved == endOffset && !world.settings.lackedDeadLetterTopic, Rescue.COMPLETED);
            change(current -> current.trimTo(saved));
        });
        clock.in(500, () -> expireBelow(endOffset));
    }

    void figures(Consumer<ShareFigures> done) {
        leader.call("figures", leaders -> leaders.figures(key), done);
    }

    /** Not for use within an event. */
    ShareFigures figures() {
        return world.cluster.<ShareFigures>ask("figures", this::figures);
    }

    /** Lists the offsets of the scheduled jobs, in small pages. Not for use within an event. */
    List<Long> scheduled() {
        List<Long> offsets = new ArrayList<>();
        for (long next = 0; next != ScheduledRecords.END; ) {
            long from = next;
            ScheduledRecords page = world.cluster.ask(
                    "list", done -> leader.call("list", leaders -> leaders.scheduled(key, from, 5), done));
            page.records().forEach(entry -> offsets.add(entry.offset()));
            next = page.nextOffset();
            if (next == from) {
                throw new Violation("A3", "the list of scheduled jobs stays at " + from);
            }
        }
        return offsets;
    }
}
