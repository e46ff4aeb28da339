package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.key;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.runtime.share.LeaderRig.singles;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareSettingCatalogue.AUTO_OFFSET_RESET;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareWrite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Take-overs, writes and their failures. */
final class ShareOwnershipTest {
    @Test
    void shouldAnswerAnAcknowledgementOnlyWhenItIsStored() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        Acquired acquired = rig.receive(2);
        rig.coordinator.holding = true;

        CompletableFuture<List<AckResult>> response = rig.report(KEY, acquired, ACCEPT, 1);
        rig.run();
        assertThat(response).isNotDone();
        rig.coordinator.holding = false;
        rig.coordinator.release();

        assertThat(rig.await(response)).containsExactly(AckResult.APPLIED);
        rig.failOver();
        assertThat(rig.figures().backlog()).isOne();
        rig.ack(acquired, ACCEPT, 0);
        assertThat(rig.figures().backlog()).isZero();
    }

    @Test
    void shouldDeliverToAMemberWithoutAWriteUnlessOrdered() {
        LeaderRig unordered = new LeaderRig();
        LeaderRig ordered = new LeaderRig(ORDER, "key");
        for (LeaderRig rig : List.of(unordered, ordered)) {
            rig.receive(1);
            rig.produce("a");
            rig.coordinator.holding = true;
        }
        assertThat(unordered.fetch("m", 1, false).parts()).hasSize(1);

        CompletableFuture<Acquired> response = ordered.ask(KEY, 1);
        ordered.run();
        assertThat(response).isNotDone();
        ordered.coordinator.release();
        assertThat(offsets(ordered.await(response))).containsExactly(0L);
    }

    @Test
    void shouldStoreALockInTheWriteThatFinishesTheRecordBeforeIt() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.produce("a", "a");
        Acquired first = rig.receive(2);
        rig.coordinator.writes.clear();

        rig.report(KEY, first, ACCEPT);

        assertThat(offsets(rig.receive(2))).containsExactly(1L);
        assertThat(rig.coordinator.writes).hasSize(1);
    }

    @Test
    void shouldStoreTheStartBeforeAnEmptyResponse() {
        LeaderRig rig = new LeaderRig(AUTO_OFFSET_RESET, "latest");
        rig.coordinator.holding = true;
        CompletableFuture<Acquired> response = rig.ask(KEY, 1);
        rig.run();
        rig.coordinator.release();
        rig.run();
        assertThat(response).isNotDone();
        rig.coordinator.holding = false;
        rig.coordinator.release();
        assertThat(rig.await(response).parts()).isEmpty();

        rig.produce("a");
        rig.failOver();

        assertThat(offsets(rig.receive(1))).containsExactly(0L);
    }

    @Test
    void shouldHaveOneWriteInProgressForEachCoordinatorPartition() {
        LeaderRig rig = new LeaderRig();
        rig.produce(1, 10, 1);
        Map<ShareKey, Acquired> held = new HashMap<>();
        for (int i = 0; i < 20; i++) {
            GroupId group = new GroupId("g" + i);
            rig.create(group);
            held.put(key(group, 0), rig.await(rig.ask(key(group, 0), 10)));
        }
        rig.coordinator.holding = true;
        rig.coordinator.writes.clear();

        List<CompletableFuture<List<AckResult>>> responses = new ArrayList<>();
        for (long offset = 0; offset < 10; offset++) {
            for (Map.Entry<ShareKey, Acquired> entry : held.entrySet()) {
                responses.add(rig.report(entry.getKey(), entry.getValue(), ACCEPT, offset));
                rig.run();
            }
        }
        assertThat(rig.coordinator.writes).hasSize(LeaderRig.COORDINATOR_PARTITIONS);
        rig.coordinator.holding = false;
        rig.coordinator.release();
        rig.run();

        assertThat(responses).allSatisfy(response -> assertThat(response).isCompleted());
        assertThat(rig.coordinator.writes)
                .hasSize(2 * LeaderRig.COORDINATOR_PARTITIONS)
                .allSatisfy(call -> assertThat(call.stream()
                                .map(write -> write.key().group().coordinatorPartition(2))
                                .distinct())
                        .hasSize(1));
    }

    @Test
    void shouldLimitTheSizeOfACombinedWrite() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.produce(1, 5_000, 1);
        List<CompletableFuture<Acquired>> responses = new ArrayList<>();
        for (int partition = 0; partition < 20; partition++) {
            responses.add(rig.ask(key(GROUP, partition), 5_000));
        }
        rig.coordinator.holding = true;
        for (int i = 0; i < 30; i++) {
            rig.run();
            rig.coordinator.release();
        }

        assertThat(responses)
                .allSatisfy(response -> assertThat(response.join().parts()).hasSize(5_000));
        assertThat(rig.coordinator.writes.stream().map(ShareOwnershipTest::pageBytes))
                .anySatisfy(bytes -> assertThat(bytes).isGreaterThan(GroupCommit.FULL_BYTES / 2))
                .allSatisfy(bytes -> assertThat(bytes).isLessThan(2L * GroupCommit.FULL_BYTES));
    }

    private static long pageBytes(List<ShareWrite> call) {
        return call.stream()
                .flatMap(write -> write.pages().values().stream())
                .mapToLong(page -> page.length)
                .sum();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepeatAFailedWriteWithABackOff(boolean tookEffect) {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        Acquired acquired = rig.receive(1);
        rig.coordinator.writes.clear();
        rig.coordinator.failure = ShareError.COORDINATOR_UNAVAILABLE;
        rig.coordinator.losesResponses = tookEffect;

        CompletableFuture<List<AckResult>> response = rig.report(KEY, acquired, ACCEPT);
        rig.advance(5_000);
        assertThat(response).isNotDone();
        assertThat(rig.coordinator.writes).hasSizeBetween(10, 20);
        rig.coordinator.failure = null;
        rig.advance(500);

        assertThat(rig.await(response)).containsExactly(AckResult.APPLIED);
        assertThat(rig.coordinator.takeOvers).isEqualTo(1);
    }

    @Test
    void shouldPauseDeliveriesAndTimeOutWhileTheCoordinatorHangs() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        Acquired acquired = rig.receive(1);
        rig.coordinator.holding = true;
        CompletableFuture<List<AckResult>> ack = rig.report(KEY, acquired, ACCEPT);
        rig.advance(StateWriter.MAX_UNCONFIRMED_MILLIS + 1);
        rig.report(KEY, acquired, ACCEPT);
        CompletableFuture<Acquired> receive = rig.ask(KEY, 1);

        rig.advance(ShareRequest.TIMEOUT_MILLIS);

        assertThat(rig.errorOf(ack)).isEqualTo(ShareError.COORDINATOR_UNAVAILABLE);
        assertThat(rig.errorOf(receive)).isEqualTo(ShareError.COORDINATOR_UNAVAILABLE);
        rig.coordinator.holding = false;
        rig.coordinator.release();
        assertThat(singles(rig.receive(2)))
                .singleElement()
                .returns(1L, Acquired.Single::offset)
                .returns(1, Acquired.Single::deliveryCount);
    }

    @Test
    void shouldReportAFullDiskAtOnceAndStoreTheOutcomeLater() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        Acquired acquired = rig.receive(1);
        rig.coordinator.failure = ShareError.DISK_FULL;

        assertThat(rig.errorOf(rig.report(KEY, acquired, ACCEPT))).isEqualTo(ShareError.DISK_FULL);
        rig.advance(1);
        assertThat(rig.figures().backlog()).isZero();

        rig.coordinator.failure = null;
        rig.advance(1_000);
        rig.failOver();
        assertThat(rig.receive(1).parts()).isEmpty();
    }

    @Test
    void shouldReturnOrderedRecordsWhoseLockCouldNotBeStored() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.receive(1);
        rig.produce("a");
        rig.coordinator.failure = ShareError.DISK_FULL;
        assertThat(rig.errorOf(rig.ask(KEY, 1))).isEqualTo(ShareError.DISK_FULL);

        rig.coordinator.failure = null;
        rig.advance(100);

        assertThat(singles(rig.receive(1))).singleElement().returns(1, Acquired.Single::attempt);
    }

    @Test
    void shouldNotLetARefusedStateFailTheOthersOfItsWrite() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        ShareKey other = key(GROUP, 1);
        Acquired mine = rig.receive(1);
        Acquired theirs = rig.await(rig.ask(other, 1));
        rig.coordinator.refused = other;

        CompletableFuture<List<AckResult>> bad = rig.report(other, theirs, ACCEPT);
        CompletableFuture<List<AckResult>> good = rig.report(KEY, mine, ACCEPT);
        rig.advance(100);

        assertThat(rig.await(good)).containsExactly(AckResult.APPLIED);
        assertThat(rig.errorOf(bad)).isEqualTo(ShareError.INVALID_REQUEST);
    }

    @Test
    void shouldRetryATakeOverUntilTheCoordinatorIsBack() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        rig.coordinator.failure = ShareError.COORDINATOR_UNAVAILABLE;
        CompletableFuture<Acquired> response = rig.ask(KEY, 1);
        rig.advance(3_000);
        rig.coordinator.failure = null;
        rig.advance(500);

        assertThat(offsets(rig.await(response))).containsExactly(0L);
        assertThat(rig.coordinator.takeOvers).isLessThan(20);
    }

    @Test
    void shouldFailForAGroupThatDoesNotExist() {
        LeaderRig rig = new LeaderRig();

        assertThat(rig.errorOf(rig.ask(key(new GroupId("nobody"), 0), 1))).isEqualTo(ShareError.GROUP_NOT_FOUND);
        assertThat(rig.snapshot().stateBytes()).isZero();
    }

    @Test
    void shouldNotAcknowledgeAfterALaterLeaderHasTakenOver() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        Acquired acquired = rig.receive(1);
        rig.coordinator.shard.takeOver(KEY, rig.log.leaderEpoch + 1);

        assertThat(rig.errorOf(rig.report(KEY, acquired, ACCEPT))).isEqualTo(ShareError.NOT_LEADER);
    }

    @Test
    void shouldNotCallTheLockOfALaterLeaderLost() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        Acquired own = rig.receive(1);
        rig.coordinator.shard.takeOver(KEY, rig.log.leaderEpoch + 1);
        var later = new Acquired(
                own.stateEpoch(), own.ownerEpoch() + 1, own.leaderEpoch() + 1, own.lockMillis(), own.parts());

        assertThat(rig.errorOf(rig.report(KEY, later, ACCEPT))).isEqualTo(ShareError.NOT_LEADER);
    }

    @Test
    void shouldNotCallALockLostThatALaterLeaderHasInherited() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.produce("a");
        Acquired acquired = rig.receive(1);
        rig.coordinator.holding = true;
        rig.advance(acquired.lockMillis());
        rig.coordinator.shard.takeOver(KEY, rig.log.leaderEpoch + 1);

        CompletableFuture<List<AckResult>> response = rig.report(KEY, acquired, ShareOutcome.RENEW);
        rig.run();
        rig.coordinator.holding = false;
        rig.coordinator.release();

        assertThat(rig.errorOf(response)).isEqualTo(ShareError.NOT_LEADER);
    }

    @Test
    void shouldApplyAResetBeforeTheNextDelivery() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b", "c");
        Acquired before = rig.receive(2);
        rig.ack(before, ACCEPT, 0);
        rig.advance(ShareSlot.PAUSE_MILLIS);
        rig.coordinator.shard.reset(GROUP, Map.of(KEY.partition(), 0L), 0);

        assertThat(offsets(rig.receive(1))).containsExactly(0L);
        assertThat(rig.await(rig.report(KEY, before, ACCEPT, 1))).containsExactly(AckResult.LOCK_LOST);
    }

    @Test
    void shouldAcceptARecordOfThePreviousLeaderThatItHasNotReadYet() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        Acquired acquired = rig.receive(1);
        rig.failOver();

        CompletableFuture<List<AckResult>> response = rig.report(KEY, acquired, ACCEPT);

        assertThat(offsets(rig.receive(2))).containsExactly(1L);
        assertThat(rig.await(response)).containsExactly(AckResult.APPLIED);
    }

    @Test
    void shouldKeepAKeyLockedThroughAFailover() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.produce("a", "a", "b");
        Acquired acquired = rig.receive(1);
        rig.failOver();

        assertThat(offsets(rig.receive(3))).containsExactly(2L);
        rig.ack(acquired, ACCEPT);
        assertThat(offsets(rig.receive(3))).containsExactly(1L);
    }

    @Test
    void shouldDeliverNothingWithoutALeaseButKeepTheLocks() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.receive(1);

        rig.log.leased = false;
        assertThat(rig.errorOf(rig.ask(KEY, 2))).isEqualTo(ShareError.NOT_LEADER);
        rig.log.leased = true;

        assertThat(offsets(rig.receive(2))).containsExactly(1L);
    }

    @Test
    void shouldNotDeliverIfTheLeaseEndsWhileTheLockIsStored() {
        LeaderRig rig = new LeaderRig(ORDER, "key");
        rig.receive(1);
        rig.produce("a");
        rig.coordinator.holding = true;
        CompletableFuture<Acquired> response = rig.ask(KEY, 1);
        rig.run();
        rig.log.leased = false;
        rig.coordinator.release();

        assertThat(rig.errorOf(response)).isEqualTo(ShareError.NOT_LEADER);
    }

    @Test
    void shouldNotShortenALockByAStallBeforeItsRequest() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.receive(1);
        rig.stall(900);
        rig.await(rig.leaders.acquire(new AcquireRequest(KEY, null, 1, 1_000, 1_000, false)));

        rig.advance(999);

        assertThat(rig.figures().inFlight()).isEqualTo(2);
    }

    @Test
    void shouldDeliverNothingDuringAHandOff() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.receive(1);

        rig.log.established = false;

        assertThat(rig.errorOf(rig.ask(KEY, 1))).isEqualTo(ShareError.NOT_LEADER);
    }

    @Test
    void shouldNotMakeARequestWaitForTheChecksOfLaterOnes() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b", "c");
        rig.receive(1);
        rig.advance(ShareSlot.PAUSE_MILLIS);
        rig.coordinator.holding = true;
        // The locks of members need no write.
        var request = new AcquireRequest(KEY, "m", 1, Integer.MAX_VALUE, 0, false);
        CompletableFuture<Acquired> first = rig.leaders.acquire(request);
        rig.advance(ShareSlot.PAUSE_MILLIS);
        CompletableFuture<Acquired> second = rig.leaders.acquire(request);
        rig.run();

        rig.coordinator.release();

        assertThat(offsets(rig.await(first))).containsExactly(1L);
        assertThat(second).isNotDone();
    }

    @Test
    void shouldTakeOverAgainInANewLeaderEpoch() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        Acquired first = rig.receive(1);
        rig.log.leaderEpoch += 2;

        Acquired second = rig.receive(1);

        assertThat(second.leaderEpoch()).isEqualTo(first.leaderEpoch() + 2);
        assertThat(second.ownerEpoch()).isGreaterThan(first.ownerEpoch());
    }

    @Test
    void shouldRewindOnlyToTheEndOfALogThatLostRecords() {
        LeaderRig rig = new LeaderRig();
        rig.produce(3, 1, 1);
        rig.ack(rig.receive(3), ACCEPT);
        rig.failOver();
        rig.log.uncommitted = 2;
        assertThat(rig.receive(3).parts()).isEmpty();
        rig.log.uncommitted = 0;
        assertThat(rig.receive(3).parts()).isEmpty();

        rig.log.truncate(1);
        rig.failOver();
        rig.receive(3);
        rig.produce("new");

        assertThat(offsets(rig.receive(3))).containsExactly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUnloadAStateWhosePartitionHasMovedOrIsDeleted(boolean deleted) {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.receive(1);
        rig.leaders.awaitAvailable(KEY, 1, () -> {});
        rig.run();
        rig.log.deleted = deleted;
        rig.log.leading = false;
        rig.advance(StateWriter.CHECK_MILLIS);

        ShareSnapshot snapshot = rig.snapshot();
        assertThat(snapshot.states()).isEmpty();
        assertThat(snapshot.cacheBytes() + snapshot.stateBytes()).isZero();
        assertThat(rig.log.watchers).isEmpty();
        assertThat(rig.errorOf(rig.ask(KEY, 1)))
                .isEqualTo(deleted ? ShareError.UNKNOWN_PARTITION : ShareError.NOT_LEADER);
    }

    @Test
    void shouldGiveNoRecordsToAWaitingRequestOfAMemberThatHasLeft() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a");
        rig.diskHangs = true;
        var response = rig.leaders.acquire(new AcquireRequest(KEY, "m", 1, 1_000, 0, true));
        rig.run();

        rig.await(rig.leaders.releaseMember(KEY, "m", true));
        rig.diskHangs = false;

        assertThat(rig.await(response).parts()).isEmpty();
        assertThat(rig.figures().inFlight()).isZero();
    }
}
