package io.thalweg.broker.share;

import static io.thalweg.broker.share.DrivenPartition.LOCK_MILLIS;
import static io.thalweg.broker.share.DrivenPartition.ORDERED;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static io.thalweg.broker.share.ShareOutcome.RENEW;
import static io.thalweg.broker.share.ShareOutcome.UNLOCK;
import static io.thalweg.broker.share.SharePartition.RESERVATION_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.share.DrivenPartition.Job;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

/** Who gets a record, and whose outcome counts. */
final class SharePartitionLocksTest {
    @Test
    void shouldDeliverEachRecordOnceAndPassAStuckOne() {
        var queue = new DrivenPartition();
        queue.addPlain(600);

        List<Job> jobs = queue.receive(500);
        queue.ack(1, 499, jobs.get(0).claim(), ACCEPT);

        assertThat(jobs).hasSize(500);
        assertThat(queue.offsets()).hasSize(100).startsWith(500L);
        assertThat(queue.offsets()).isEmpty();
        assertThat(queue.figures()).isEqualTo(new ShareFigures(0, 101, 101, 0, 0, 0, 0, 0, false));
    }

    @Test
    void shouldLockOnlyTheAvailableRecordsOfAStaleChoice() {
        var queue = new DrivenPartition("share.partition.max.record.locks=5");
        queue.addPlain(10);
        queue.partition.acquire(List.of(new OffsetRange(2, 3)), null, 0, queue.now());

        LockGrant grant = queue.partition.acquire(List.of(new OffsetRange(1, Long.MAX_VALUE)), null, 0, queue.now());

        assertThat(grant.ranges())
                .containsExactly(new LockGrant.Locked(1, 1, 1, 1, false), new LockGrant.Locked(4, 5, 1, 1, false));
        assertThat(queue.partition.available()).isZero();
        assertThat(queue.partition.wantsRecords(100)).isFalse();
    }

    @Test
    void shouldAnswerARepeatedAcceptOnlyAfterTheFirstIsStored() {
        var queue = new DrivenPartition();
        queue.addPlain(1);
        List<Acknowledgement> accept =
                List.of(new Acknowledgement(0, 0, queue.receiveOne().claim(), ACCEPT, OptionalInt.empty(), ""));
        queue.partition.acknowledge(accept, queue.now());
        queue.partition.nextWrite();

        AckResults repeated = queue.partition.acknowledge(accept, queue.now());
        queue.partition.writeFailed();

        assertThat(repeated.results()).containsExactly(AckResult.APPLIED);
        assertThat(queue.partition.isStored(repeated.ticket())).isFalse();
        queue.store();
        assertThat(queue.partition.isStored(repeated.ticket())).isTrue();
        queue.failOver();
        assertThat(queue.partition.startOffset()).isEqualTo(1);
    }

    @Test
    void shouldHonorALateAcceptUnlessAnotherWorkerHoldsTheRecord() {
        var queue = new DrivenPartition();
        queue.addPlain(2);
        List<Job> late = queue.receive(2);
        queue.pass(LOCK_MILLIS);
        queue.pass(100);
        queue.receiveOne();

        assertThat(queue.ack(late.get(0), ACCEPT)).isEqualTo(AckResult.LOCK_LOST);
        for (ShareOutcome outcome : List.of(RELEASE, REJECT, RENEW, UNLOCK)) {
            assertThat(queue.ack(late.get(1), outcome)).isEqualTo(AckResult.LOCK_LOST);
        }
        assertThat(queue.ack(late.get(1), ACCEPT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.partition.unfinished()).isEqualTo(1);
    }

    @Test
    void shouldRefuseReceiptsThatItHasNotIssued() {
        var queue = new DrivenPartition();
        queue.addPlain(3);
        LockClaim.Delivery real = queue.receiveOne().claim();
        long state = real.stateEpoch();
        long owner = real.ownerEpoch();

        assertThat(List.of(
                        queue.ack(1, 1, real, ACCEPT),
                        queue.ack(3, 3, real, ACCEPT),
                        queue.ack(0, Long.MAX_VALUE, real, ACCEPT),
                        queue.ack(-1, 0, real, ACCEPT),
                        queue.ack(1, 0, real, ACCEPT),
                        queue.ack(0, 0, new LockClaim.Delivery(state - 1, owner, 1), ACCEPT),
                        queue.ack(0, 0, new LockClaim.Delivery(state, owner + 1, 1), ACCEPT),
                        queue.ack(0, 0, new LockClaim.Delivery(state, owner - 1, 2), RELEASE),
                        queue.ack(0, 0, new LockClaim.Delivery(state, owner, 2), ACCEPT),
                        queue.ack(1, 1, new LockClaim.Delivery(state, owner, 0), ACCEPT),
                        queue.ack(0, 0, new LockClaim.Member("stranger"), ACCEPT)))
                .containsOnly(AckResult.LOCK_LOST);
        assertThat(queue.partition.unfinished()).isEqualTo(3);
        assertThat(queue.partition.inFlight()).isOne();
        assertThat(queue.partition.needsWrite()).isTrue();
    }

    @Test
    void shouldApplyAMembersRangeOnlyIfItHoldsEveryRecord() {
        var queue = new DrivenPartition();
        queue.addPlain(6);
        var member = new LockClaim.Member("a");
        queue.receive("a", 5);
        queue.receive("b", 1);

        assertThat(queue.ack(3, 5, member, ACCEPT)).isEqualTo(AckResult.LOCK_LOST);
        assertThat(queue.ack(2, 2, member, ACCEPT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.ack(1, 3, member, ACCEPT)).isEqualTo(AckResult.LOCK_LOST);
        assertThat(queue.ack(0, 1, member, ACCEPT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.ack(0, 4, member, RENEW)).isEqualTo(AckResult.LOCK_LOST);
        assertThat(queue.ack(0, 4, member, ACCEPT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.partition.startOffset()).isEqualTo(5);
    }

    @Test
    void shouldExtendButNeverShortenALock() {
        var queue = new DrivenPartition();
        queue.addPlain(1);
        Job job = queue.receiveOne();

        queue.ack(job, RENEW, 60_000);
        queue.ack(job, RENEW, 1);

        assertThat(queue.partition.millisUntilNextEvent(queue.now())).isEqualTo(60_000);
        queue.alter("share.renew.acknowledge.enable=false");
        assertThat(queue.ack(job, RENEW)).isEqualTo(AckResult.RENEWAL_DISABLED);
    }

    @Test
    void shouldNotCountAnUnlockAsAFailureNorRepeatItsReceipt() {
        var queue = new DrivenPartition("share.delivery.count.limit=1");
        queue.addPlain(1);
        Job first = queue.receiveOne();
        queue.ack(first, UNLOCK);

        LockGrant second = queue.partition.acquire(queue.partition.peek(1, queue.now()), null, 0, queue.now());

        assertThat(second.ranges()).containsExactly(new LockGrant.Locked(0, 0, 2, 1, false));
        assertThat(queue.ack(first, UNLOCK)).isEqualTo(AckResult.LOCK_LOST);
    }

    @Test
    void shouldOfferTheUnorderedRecordsOfAMemberAgainAfterAFailoverAndHonorTheirAccepts() {
        var queue = new DrivenPartition("share.delivery.count.limit=1");
        queue.addPlain(2);
        List<Job> jobs = queue.receive("a", 2);
        assertThat(queue.partition.needsWrite()).isFalse();
        queue.store();

        queue.failOver();

        assertThat(queue.ack(jobs.get(0), ACCEPT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.receiveOne().claim().deliveryCount()).isEqualTo(2);
    }

    @Test
    void shouldHoldUpOnlyTheKeyOfAFailingRecord() {
        var queue = new DrivenPartition(ORDERED);
        queue.addKeys(1, 2, 1, 2, 0, 0);
        List<Job> jobs = queue.receive(10);
        assertThat(jobs).extracting(Job::offset).containsExactly(0L, 1L, 4L, 5L);

        queue.ack(jobs.get(0), RELEASE);
        queue.ack(jobs.get(1), ACCEPT);

        assertThat(queue.offsets()).containsExactly(3L);
        queue.pass(100);
        assertThat(queue.offsets()).containsExactly(0L);
    }

    @Test
    void shouldStoreAKeysNextLockWithTheAcceptBeforeIt() {
        var queue = new DrivenPartition(ORDERED);
        queue.addKeys(1, 1);
        queue.ack(queue.receiveOne(), ACCEPT);

        LockGrant grant = queue.partition.acquire(queue.partition.peek(1, queue.now()), null, 0, queue.now());

        assertThatThrownBy(() -> queue.partition.deliver(grant, queue.now())).isInstanceOf(IllegalStateException.class);
        queue.writeOnce();
        assertThat(queue.partition.deliver(grant, queue.now()))
                .containsExactly(new LockGrant.Locked(1, 1, 1, 1, false));
    }

    @Test
    void shouldNotBlameARecordForASlowCoordinator() {
        var queue = new DrivenPartition(ORDERED, "share.delivery.count.limit=1");
        queue.addKeys(1);
        LockGrant grant = queue.partition.acquire(queue.partition.peek(1, queue.now()), null, 0, queue.now());

        queue.pass(RESERVATION_MILLIS);
        queue.store();

        assertThat(queue.partition.deliver(grant, queue.now())).isEmpty();
        assertThat(queue.offsets()).containsExactly(0L);
    }

    @Test
    void shouldLetOnlyTheLeaderGiveUpAReservation() {
        var queue = new DrivenPartition(ORDERED);
        queue.addKeys(1);
        queue.partition.acquire(queue.partition.peek(1, queue.now()), "a", 0, queue.now());
        var leader = new LockClaim.Delivery(queue.partition.stateEpoch(), queue.partition.ownerEpoch(), 1);

        assertThat(queue.ack(0, 0, new LockClaim.Member("a"), RELEASE)).isEqualTo(AckResult.LOCK_LOST);
        assertThat(queue.ack(0, 0, leader, ACCEPT)).isEqualTo(AckResult.LOCK_LOST);
        assertThat(queue.ack(0, 0, leader, RELEASE)).isEqualTo(AckResult.APPLIED);
    }

    @Test
    void shouldKeepARenewedKeyLockedThroughAFailover() {
        var queue = new DrivenPartition(ORDERED);
        queue.addKeys(1, 1, 2);
        List<Job> jobs = queue.receive(2);
        queue.ack(jobs.get(1), RENEW, 90_000);
        queue.store();

        queue.failOver();

        assertThat(queue.offsets()).isEmpty();
        assertThat(queue.ack(jobs.get(0), UNLOCK)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.partition.millisUntilNextEvent(queue.now())).isEqualTo(90_000 + RESERVATION_MILLIS);
    }

    @Test
    void shouldLetTheKeyedLocksOfABrokenSessionRunOut() {
        var queue = new DrivenPartition(ORDERED, "retry.backoff.ms=0");
        queue.addKeys(1, 0, 2);
        queue.receive("broken", 2);
        queue.receive("closed", 1);

        queue.partition.releaseMember("broken", false, queue.now());
        queue.partition.releaseMember("closed", true, queue.now());

        assertThat(queue.offsets()).containsExactly(1L, 2L);
    }

    @Test
    void shouldKeepALockedRecordThatRetentionPassesUntilItsLockEnds() {
        var queue = new DrivenPartition(ORDERED);
        queue.addKeys(1, 1, 1);
        Job job = queue.receiveOne();

        queue.partition.removeBelow(2);

        assertThat(queue.offsets()).isEmpty();
        queue.ack(job, RELEASE);
        assertThat(queue.offsets()).containsExactly(2L);
        assertThat(queue.figures().expired()).isEqualTo(2);
    }
}
