package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.key;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.runtime.share.LeaderRig.singles;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static io.thalweg.broker.share.ShareOutcome.UNLOCK;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareFigures;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The memory, requests and background work of a leader are bounded. */
final class LeaderBoundsTest {
    @Test
    void shouldReadEvictedRecordsAgain() {
        long cacheBytes = 256 << 10;
        LeaderRig rig = new LeaderRig(new LeaderLimits(cacheBytes, 64 << 20, 10, 10));
        rig.produce(200, 10, 1_000);
        List<Acquired> held = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            held.add(rig.receive(10));
            rig.advance(10);
            assertThat(rig.leaders.snapshot().cacheBytes()).isLessThanOrEqualTo(cacheBytes);
        }

        rig.ack(held.get(0), UNLOCK);

        assertThat(singles(rig.receive(10)))
                .extracting(Acquired.Single::record)
                .isEqualTo(singles(held.get(0)).stream()
                        .map(Acquired.Single::record)
                        .toList());
    }

    @Test
    void shouldDeliverARecordThatIsLargerThanTheCache() {
        LeaderRig rig = new LeaderRig(new LeaderLimits(1_000, 64 << 20, 10, 10));
        rig.produce(5, 1, 100_000);

        assertThat(offsets(rig.receive(1))).containsExactly(0L);
        assertThat(offsets(rig.receive(1))).containsExactly(1L);
        assertThat(rig.log.reads).isLessThan(6);
    }

    @Test
    void shouldStallBacklogsWhenMemoryIsFullAndStillServeOtherGroups() {
        long stateBytes = 1 << 20;
        LeaderRig rig = new LeaderRig(new LeaderLimits(1 << 20, stateBytes, 10, 10), ORDER, "key");
        for (int i = 0; i < 200; i++) {
            rig.produce(Collections.nCopies(100, "hot").toArray(String[]::new));
        }
        rig.receive(1);

        assertThat(rig.receive(1).parts()).isEmpty();

        ShareSnapshot snapshot = rig.snapshot();
        assertThat(snapshot.stateBytes()).isBetween(stateBytes, stateBytes + stateBytes / 4);
        assertThat(snapshot.states()).singleElement().returns(true, ShareSnapshot.State::stalled);
        assertThat(rig.figures().stalled()).isTrue();
        GroupId other = new GroupId("other");
        rig.create(other);
        assertThat(rig.await(rig.ask(key(other, 0), 1_000)).parts()).hasSize(1_000);
    }

    @Test
    void shouldNotLoadMoreStatesAtOnceThanFitItsMemory() {
        long stateBytes = 1 << 20;
        LeaderRig rig = new LeaderRig(new LeaderLimits(1 << 20, stateBytes, 100, 100), ORDER, "key");
        rig.produce(1, 2_000, 1);
        for (int partition = 0; partition < 10; partition++) {
            assertThat(rig.await(rig.ask(key(GROUP, partition), 2_000)).parts()).hasSize(2_000);
            rig.failOver();
        }

        List<CompletableFuture<ShareFigures>> figures = IntStream.range(0, 10)
                .mapToObj(partition -> rig.leaders.figures(key(GROUP, partition)))
                .toList();

        assertThat(rig.snapshot().stateBytes()).isLessThan(3 * stateBytes);
        assertThat(figures.get(0)).isCompleted();
        assertThat(rig.errorOf(figures.get(9))).isEqualTo(ShareError.LIMIT_REACHED);
    }

    @Test
    void shouldUnloadAnIdleStateForANewOneButNeverOneWithLocks() {
        LeaderRig rig = new LeaderRig(new LeaderLimits(1 << 20, 1 << 20, 2, 10));
        rig.produce("a");
        Acquired first = rig.receive(1);
        Acquired second = rig.await(rig.ask(key(GROUP, 1), 1));
        assertThat(rig.errorOf(rig.ask(key(GROUP, 2), 1))).isEqualTo(ShareError.LIMIT_REACHED);

        rig.await(rig.report(key(GROUP, 1), second, ACCEPT));
        rig.advance(10);

        assertThat(rig.await(rig.ask(key(GROUP, 2), 1)).parts()).hasSize(1);
        rig.ack(first, RELEASE);
    }

    @Test
    void shouldUnloadAStateOnlyAfterItsLocksHaveEndedAndThenRest() {
        LeaderRig rig = new LeaderRig(LOCK_DURATION_MS, Long.toString(HOUR));
        rig.produce("a");
        Acquired acquired = rig.receive(1);
        rig.advance(HOUR - 1);
        rig.ack(acquired, RELEASE);
        assertThat(rig.coordinator.takeOvers).isEqualTo(1);

        rig.advance(ShareSlot.IDLE_MILLIS + ShareSlot.LEADERSHIP_CHECK_MILLIS);
        assertThat(rig.snapshot().states()).isEmpty();
        int turns = rig.turns;
        rig.advance(HOUR);

        assertThat(rig.turns).isEqualTo(turns);
        assertThat(singles(rig.receive(1))).singleElement().returns(2, Acquired.Single::deliveryCount);
    }

    @Test
    void shouldCheckAllStatesInUseWithOneWriteASecondAndIdleOnesNever() {
        LeaderRig rig = new LeaderRig();
        for (int partition = 0; partition < 50; partition++) {
            rig.await(rig.ask(key(GROUP, 100 + partition), 1));
            rig.leaders.awaitAvailable(key(GROUP, partition), 1, () -> {});
            rig.advance(7);
        }
        rig.advance(2 * ShareSlot.IN_USE_MILLIS);
        rig.coordinator.writes.clear();

        rig.advance(10 * StateWriter.CHECK_MILLIS);

        assertThat(rig.coordinator.writes)
                .hasSize(10)
                .allSatisfy(call -> assertThat(call).hasSize(50));
    }

    @Test
    void shouldIgnoreCommitsWhileNobodyWaits() {
        LeaderRig rig = new LeaderRig();
        rig.leaders.awaitAvailable(KEY, 1, () -> {});
        rig.run();
        rig.produce("a");
        rig.receive(1);
        int turns = rig.turns;

        for (int i = 0; i < 100; i++) {
            rig.produce("b");
            rig.run();
        }

        assertThat(rig.turns - turns).isLessThan(5);
    }

    @Test
    void shouldRefuseRequestsBeyondTheLimitUntilOthersEnd() {
        LeaderRig rig = new LeaderRig(new LeaderLimits(1 << 20, 1 << 20, 10, 2));
        Subscription waiter = rig.leaders.awaitAvailable(KEY, 1, () -> {});
        rig.ask(KEY, 1);
        assertThat(rig.errorOf(rig.ask(KEY, 1))).isEqualTo(ShareError.COORDINATOR_UNAVAILABLE);

        waiter.close();
        waiter.close();

        List<CompletableFuture<Acquired>> next = List.of(rig.ask(KEY, 1), rig.ask(KEY, 1), rig.ask(KEY, 1));
        rig.run();
        assertThat(next).extracting(CompletableFuture::isCompletedExceptionally).containsExactly(false, false, true);
    }

    @Test
    void shouldLimitTheRecordsThatWaitForASlowCoordinator() {
        LeaderRig rig = new LeaderRig(new LeaderLimits(1 << 20, 1 << 20, 10, 100), ORDER, "key");
        rig.receive(1);
        rig.produce(50, 1, 100_000);
        rig.coordinator.holding = true;
        List<CompletableFuture<Acquired>> responses =
                IntStream.range(0, 50).mapToObj(i -> rig.ask(KEY, 1)).toList();

        assertThat(rig.snapshot().states()).singleElement().returns(11L, ShareSnapshot.State::inFlight);

        rig.coordinator.holding = false;
        rig.coordinator.release();
        rig.run();
        assertThat(responses)
                .allSatisfy(
                        response -> assertThat(response.getNow(null).parts()).hasSize(1));
    }
}
