package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Share groups in a coordinator partition whose log fails. */
final class ShareDriverTest {
    private static final GroupId MAIL = new GroupId("group-0");
    private static final ShareKey KEY = new ShareKey(MAIL, new PartitionId(ScriptedCoordinator.ORDERS.id(), 0));

    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final ScriptedPartition log = coordinator.log;

    @Test
    void shouldHoldChecksAndRefusalsUntilTheRowsBeforeThemAreCommitted() {
        ShareState owner = own();
        CompletableFuture<List<ShareWriteResult>> written = write(owner, 1, page(1));
        CompletableFuture<List<ShareWriteResult>> checked = write(owner, 2, Map.of());
        CompletableFuture<Boolean> deleted = coordinator.shares().run(0, (shard, now) -> shard.delete(MAIL));
        CompletableFuture<ShareState> refused = takeOver();
        assertThat(written).isNotDone();
        assertThat(checked).isNotDone();

        log.commit();
        assertThat(written).isCompleted();
        assertThat(checked).isCompleted();
        assertThat(refused).isNotDone();
        log.commit();

        assertThat(deleted).isCompleted();
        assertFailed(refused, ShareError.GROUP_NOT_FOUND);
    }

    @Test
    void shouldNeedTheLeaseOnlyForResponsesWithoutRows() {
        ShareState owner = own();
        committed(write(owner, 1, page(1)));
        log.leased(false);

        assertFailed(write(owner, 2, Map.of()), ShareError.NOT_COORDINATOR);
        assertFailed(write(owner, 0, page(2)), ShareError.NOT_COORDINATOR);
        assertThat(committed(write(owner, 3, page(3)))).hasOnlyElementsOfType(ShareWriteResult.Stored.class);
    }

    @Test
    void shouldResolveAWriteInDoubtBeforeItServesAgain() {
        ShareState owner = own();
        CompletableFuture<List<ShareWriteResult>> inDoubt = write(owner, 1, page(1));

        log.doubtNewest();
        assertFailed(inDoubt, ShareError.COORDINATOR_UNAVAILABLE);
        assertFailed(takeOver(), ShareError.NOT_COORDINATOR);
        coordinator.tick(100);
        log.commitAll();

        assertThat(committed(takeOver()).pages().get(0L)).isEqualTo(page(1).get(0L));
    }

    @Test
    void shouldNotClaimThatNothingChangedWhenTheLeadershipEnds() {
        CompletableFuture<List<ShareWriteResult>> inDoubt = write(own(), 1, page(1));

        coordinator.reelect();

        assertFailed(inDoubt, ShareError.COORDINATOR_UNAVAILABLE);
    }

    @Test
    void shouldFenceOwnersAfterAForcedRecovery() {
        ShareState owner = own();

        coordinator.recover();

        assertThat(committed(write(owner, 1, page(1)))).containsExactly(new ShareWriteResult.Fenced());
    }

    @Test
    void shouldRefuseWritesOnAFullDiskAndKeepTheOwner() {
        ShareState owner = own();

        log.nearlyFull(true);
        assertFailed(write(owner, 1, page(1)), ShareError.DISK_FULL);
        coordinator.tick(100);
        assertFailed(write(owner, 2, page(1)), ShareError.DISK_FULL);
        log.nearlyFull(false);
        coordinator.settle();

        assertThat(committed(write(owner, 3, page(1)))).hasOnlyElementsOfType(ShareWriteResult.Stored.class);
    }

    @Test
    void shouldLookForALeaderWithDiskSpaceAsAnOffsetCommitDoes() {
        ShareState owner = own();
        assertThat(log.handOffRequests()).isZero();
        log.nearlyFull(true);

        assertFailed(write(owner, 1, page(1)), ShareError.DISK_FULL);
        assertFailed(takeOver(), ShareError.DISK_FULL);
        assertThat(log.handOffRequests()).isEqualTo(2);

        coordinator.partition().request(DiskUse.MEMBER_COMMIT, failure -> {}, (drivers, request) -> fail("admitted"));
        assertThat(log.handOffRequests()).isEqualTo(3);
    }

    @Test
    void shouldKeepServingQueriesOfAllGroupsOnAFullDisk() {
        coordinator.submit(ScriptedCoordinator.commit(1, 1, 7, 0));
        ShareState owner = own();

        log.nearlyFull(true);
        assertFailed(write(owner, 1, page(1)), ShareError.DISK_FULL);
        assertFailed(takeOver(), ShareError.DISK_FULL);

        assertThat(coordinator.offset(1)).isEqualTo(7);
        assertThat(coordinator
                        .shares()
                        .run(0, (shard, now) -> new ShareDecision<>(List.of(), List.of(), shard.exists(MAIL))))
                .isCompletedWithValue(true);
    }

    @Test
    void shouldLetWorkersDrainABacklogFromTheReserve() {
        own();
        log.nearlyFull(true);
        log.freeBytes = 160 << 20;

        ShareState owner = committed(takeOver());
        assertThat(committed(write(owner, 1, page(1)))).hasOnlyElementsOfType(ShareWriteResult.Stored.class);
        assertThat(log.handOffRequests()).isEqualTo(2);

        log.freeBytes--;
        assertFailed(write(owner, 2, page(2)), ShareError.DISK_FULL);
    }

    @Test
    void shouldLeaveTheReserveToTransactions() {
        ShareState owner = own();

        log.nearlyFull(true);
        coordinator.partition().request(DiskUse.USES_RESERVE, failure -> {}, (drivers, request) -> request.close());

        assertFailed(write(owner, 1, page(1)), ShareError.DISK_FULL);
        assertThat(log.waiting()).isZero();
    }

    @Test
    void shouldGiveANameToOnlyOneKindOfGroup() {
        coordinator.submit(ScriptedCoordinator.commit(0, 1, 7, 0));
        log.commitAll();
        coordinator.restart();
        assertFailed(create(), ShareError.WRONG_GROUP_TYPE);

        coordinator.submit(ScriptedCoordinator.delete(0));
        assertThat(committed(create())).isTrue();
        coordinator.restart();
        coordinator.submit(ScriptedCoordinator.commit(0, 1, 7, 0));

        assertThat(log.waiting()).isZero();
        assertThat(coordinator.offset(0)).isEqualTo(-1);
    }

    @Test
    void shouldRemoveTheStateOfADeletedTopic() {
        committed(write(own(), 1, page(1)));

        coordinator.partition().onTopics(List.of(), Set.of(KEY.partition().topic()));
        log.commitAll();

        assertThat(log.table).as("only the epoch counter").hasSize(1);
    }

    /** The owner repeats unconfirmed pages, and old writes arrive again late, while snapshots trim the log. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldKeepEveryConfirmedWriteUnderFaults(long seed) {
        var random = new Random(seed);
        ShareState owner = own();
        Map<Long, byte[]> pages = new HashMap<>();
        Map<Long, byte[]> unconfirmed = new HashMap<>();
        List<ShareWrite> sent = new ArrayList<>();

        for (long sequence = 1; sequence <= 1_000; sequence++) {
            byte[] content = new byte[random.nextInt(3) * 1_000];
            random.nextBytes(content);
            unconfirmed.put((long) random.nextInt(20), content);
            sent.add(writeOf(owner, sequence, Map.copyOf(unconfirmed)));
            CompletableFuture<List<ShareWriteResult>> result = send(sent.get(sent.size() - 1));
            injectFault(random);
            coordinator.tick(500);
            log.commitAll();
            send(sent.get(Math.max(0, sent.size() - 1 - random.nextInt(5))));
            log.commitAll();
            if (!result.isCompletedExceptionally()) {
                assertThat(committed(result)).hasOnlyElementsOfType(ShareWriteResult.Stored.class);
                pages.putAll(unconfirmed);
                unconfirmed.clear();
            }
        }
        coordinator.settle();
        committed(write(owner, 1_001, unconfirmed));
        pages.putAll(unconfirmed);
        pages.values().removeIf(content -> content.length == 0);
        coordinator.restart();

        Map<Long, byte[]> restored = committed(takeOver()).pages();
        assertThat(restored.keySet()).isEqualTo(pages.keySet());
        restored.forEach((number, content) -> assertThat(content).isEqualTo(pages.get(number)));
        assertThat(log.logStart()).isPositive();
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    private void injectFault(Random random) {
        switch (log.waiting() == 0 ? -1 : random.nextInt(12)) {
            case 0 -> log.doubtNewest();
            case 1 -> log.refuse(new Rejection.Overloaded());
            case 2 -> coordinator.reelect();
            case 3 -> coordinator.restart();
            case 4 -> {
                log.commitUnheard();
                coordinator.restart();
            }
            default -> log.commitAll();
        }
    }

    private ShareState own() {
        committed(create());
        return committed(takeOver());
    }

    private CompletableFuture<Boolean> create() {
        return coordinator.shares().commit(0, (shard, now) -> shard.create(MAIL, Map.of(), now));
    }

    private CompletableFuture<ShareState> takeOver() {
        return coordinator.shares().drain(0, (shard, now) -> shard.takeOver(KEY, 3));
    }

    private CompletableFuture<List<ShareWriteResult>> write(ShareState owner, long sequence, Map<Long, byte[]> pages) {
        return send(writeOf(owner, sequence, pages));
    }

    private CompletableFuture<List<ShareWriteResult>> send(ShareWrite write) {
        return coordinator.shares().drain(0, (shard, now) -> shard.write(List.of(write)));
    }

    private static ShareWrite writeOf(ShareState owner, long sequence, Map<Long, byte[]> pages) {
        return new ShareWrite(KEY, owner.stateEpoch(), owner.ownerEpoch(), sequence, 10, 0, 10, pages);
    }

    private static Map<Long, byte[]> page(int content) {
        return Map.of(0L, new byte[] {(byte) content});
    }

    private <T> T committed(CompletableFuture<T> result) {
        log.commitAll();
        assertThat(result).isDone();
        return result.join();
    }

    private static void assertFailed(CompletableFuture<?> result, ShareError error) {
        assertThat(result.<Object>handle((value, failure) -> failure instanceof ShareException e ? e.error() : "none")
                        .getNow("no response"))
                .isEqualTo(error);
    }
}
