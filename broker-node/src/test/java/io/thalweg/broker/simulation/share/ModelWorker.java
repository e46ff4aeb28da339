package io.thalweg.broker.simulation.share;

import io.thalweg.broker.runtime.share.AcquireRequest;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.simulation.SimClock;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A worker that processes several records at a time, and may outlive its locks. The messages of a native worker can be
 * lost, late or duplicated, and reach any leader. A member has a session with one broker, which keeps its requests in
 * order and ends with its leadership.
 */
final class ModelWorker {
    private static final int MAX_RECORDS = 8;

    private final World world;
    private final SimClock clock;
    private final ModelPartition partition;
    private final int index;
    private final boolean isMember;
    private final boolean waits;
    private @Nullable QueueBroker session;
    private @Nullable QueueBroker waitingAt;
    private boolean retired;
    private int incarnation;
    private int held;

    ModelWorker(World world, ModelPartition partition, int index) {
        this.world = world;
        this.partition = partition;
        this.index = index;
        clock = world.clock;
        isMember = clock.chance(0.25);
        waits = clock.chance(0.8);
    }

    private String memberId() {
        return "member-" + index + "-" + incarnation;
    }

    /** A worker that waits at the leader relies on its wake-up. */
    void poll() {
        if (!retired) {
            if (held < MAX_RECORDS && !partition.leader().equals(waitingAt)) {
                receive();
            }
            clock.in(clock.between(20, world.isFaulty() ? 400 : 1_500), this::poll);
        }
    }

    void retire() {
        retired = true;
    }

    private void receive() {
        int asking = incarnation;
        if (retired) {
            return;
        }
        if (!isMember) {
            int lockMillis = clock.chance(0.8) ? 0 : 1 + clock.pick(3_000);
            world.send(() -> acquire(
                    partition.route(),
                    null,
                    lockMillis,
                    receipts -> clock.in(clock.delay(10, 1_000), () -> take(asking, receipts))));
        } else if (session != null && !session.equals(partition.leader())) {
            stop(false);
        } else {
            session = partition.leader();
            acquire(session, memberId(), 0, receipts -> take(asking, receipts));
        }
    }

    private void acquire(QueueBroker broker, @Nullable String member, int lockMillis, Consumer<List<Receipt>> respond) {
        var request = new AcquireRequest(
                partition.key, member, 1 + clock.pick(MAX_RECORDS), 1 << 20, lockMillis, isMember && clock.chance(0.5));
        broker.call("receive", leaders -> leaders.acquire(request), acquired -> {
            if (member != null && !member.equals(memberId()) && acquired.parts().isEmpty()) {
                // The end of the session has canceled the request.
                return;
            }
            respond.accept(partition.oracle.acquired(acquired, member, partition.hasStaleLease(broker)));
            if (acquired.parts().isEmpty() && waits && !broker.equals(waitingAt)) {
                waitingAt = broker;
                broker.leaders().awaitAvailable(partition.key, MAX_RECORDS, () -> {
                    waitingAt = null;
                    clock.in(1, this::receive);
                });
            }
        });
    }

    private void take(int asking, List<Receipt> receipts) {
        if (asking == incarnation) {
            held += receipts.size();
            receipts.forEach(this::work);
        }
    }

    private void work(Receipt receipt) {
        long millis =
                world.isFaulty() && clock.chance(0.15) ? clock.between(0, 2L * receipt.lockMillis()) : clock.pick(40);
        work(receipt, millis);
    }

    private void work(Receipt receipt, long millis) {
        int working = incarnation;
        clock.in(millis, () -> {
            if (working == incarnation) {
                finishStep(receipt);
            }
        });
    }

    private void finishStep(Receipt receipt) {
        ModelLog.Kind kind = partition.log.job(receipt.offset()).kind();
        if (world.isFaulty() && kind == ModelLog.Kind.KILLS_WORKER) {
            stop(false);
            return;
        }
        ShareOutcome outcome = world.isFaulty() ? outcomeOf(kind) : ShareOutcome.ACCEPT;
        OptionalInt delay = clock.chance(0.3)
                ? OptionalInt.of(1 + clock.pick(outcome == ShareOutcome.RENEW ? 15_000 : 4_000))
                : OptionalInt.empty();
        acknowledge(receipt, outcome, delay);
        if (outcome == ShareOutcome.RENEW) {
            work(receipt, clock.chance(0.5) ? delay.orElse(receipt.lockMillis()) : clock.pick(40));
        } else if (--held == 0 && !world.isFaulty()) {
            clock.in(20, this::receive);
        }
    }

    private ShareOutcome outcomeOf(ModelLog.Kind kind) {
        if (kind == ModelLog.Kind.ALWAYS_RELEASED) {
            return ShareOutcome.RELEASE;
        }
        if (kind == ModelLog.Kind.REJECTED) {
            return ShareOutcome.REJECT;
        }
        if (clock.chance(0.6)) {
            return ShareOutcome.ACCEPT;
        }
        if (clock.chance(0.45)) {
            return ShareOutcome.RENEW;
        }
        return clock.chance(0.7) ? ShareOutcome.RELEASE : ShareOutcome.UNLOCK;
    }

    private void acknowledge(Receipt receipt, ShareOutcome outcome, OptionalInt delay) {
        if (!isMember) {
            partition.oracle.sent(receipt, null, outcome);
            world.send(() -> acknowledge(partition.route(), receipt, null, outcome, delay));
        } else if (partition.leader().equals(session)) {
            partition.oracle.sent(receipt, memberId(), outcome);
            acknowledge(partition.leader(), receipt, memberId(), outcome, delay);
        }
    }

    private void acknowledge(
            QueueBroker broker, Receipt receipt, @Nullable String member, ShareOutcome outcome, OptionalInt delay) {
        LockClaim claim = member == null ? receipt.claim() : new LockClaim.Member(member);
        var ack = new Acknowledgement(receipt.offset(), receipt.offset(), claim, outcome, delay, "");
        long arrivalMillis = clock.now();
        int deliveries = partition.oracle.deliveries(receipt);
        broker.call("acknowledge", leaders -> leaders.acknowledge(partition.key, List.of(ack)), results -> {
            clock.note(
                    "%s: %s of %s by %s at %d with %s is %s",
                    broker, outcome, receipt, member, arrivalMillis, delay, results);
            boolean sameOwner = receipt.ownerEpoch() == broker.ownerEpoch(partition.key);
            world.reachIf(results.get(0) == AckResult.LOCK_LOST, Situation.LOCK_LOST);
            // A member names no epoch, so another owner may have applied its outcome to another state.
            if (results.get(0) == AckResult.APPLIED && (member == null || sameOwner)) {
                world.reachIf(outcome == ShareOutcome.RENEW, Situation.RENEWED);
                world.reachIf(outcome != ShareOutcome.ACCEPT && !sameOwner, Situation.RECEIPT_OF_EARLIER_OWNER_HONORED);
                partition.oracle.answered(
                        receipt, member, outcome, arrivalMillis + promisedMillis(outcome, delay), deliveries);
            }
        });
    }

    /** A wall clock that is behind stores an end of the back-off that is too early for the next owner. */
    private long promisedMillis(ShareOutcome outcome, OptionalInt delay) {
        return outcome == ShareOutcome.RENEW
                ? delay.orElse(world.settings.minLockMillis)
                : shortest(delay.orElse(world.settings.minBackoffMillis)) - world.maxClockLagMillis;
    }

    /** A delay that outlasts the record's retention ends after half of the rest, if that is at least two seconds. */
    private int shortest(int delayMillis) {
        return world.settings.minRetentionMillis < Long.MAX_VALUE && delayMillis >= 2_000 ? 1_000 : delayMillis;
    }

    /** Forgets all records, and starts again. */
    void stop(boolean orderly) {
        clock.note("worker %d: stops, orderly: %s", index, orderly);
        if (session != null) {
            String member = memberId();
            partition.oracle.sessionEnded(member, orderly);
            session.call("release", leaders -> leaders.releaseMember(partition.key, member, orderly), done -> {});
        }
        session = null;
        incarnation++;
        held = 0;
    }
}
