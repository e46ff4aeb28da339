package io.thalweg.broker.runtime.group;

import static io.thalweg.broker.runtime.group.ScriptedCoordinator.commit;
import static io.thalweg.broker.runtime.group.ScriptedCoordinator.delete;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.harness.Slow;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The log of a coordinator partition stays bounded, at a cost in proportion to the decisions. */
final class TableSnapshotsTest {
    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final ScriptedPartition log = coordinator.log;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 12);
    }

    @Slow
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepEveryDecisionUnderFaults(long seed) {
        assertThat(new SnapshotWalk(seed).run(3_000)).as("trims").isGreaterThan(1);
    }

    @Test
    void shouldStayBoundedForAMonthOfCommits() {
        // given
        submit(0, 42);
        long largest = 0;
        long decisionBytes = 0;
        long commits = Duration.ofDays(30).toSeconds() / 30;

        // when
        for (long offset = 1; offset <= commits; offset++) {
            long before = log.committedBytes();
            submit(1, offset);
            decisionBytes += log.committedBytes() - before;
            coordinator.tick(30_000);
            log.commitAll();
            largest = Math.max(largest, log.keptBytes());
            if (offset % 10_000 == 0) {
                coordinator.restart();
            }
        }

        // then
        assertThat(largest).isLessThan(66 << 10);
        assertThat(log.committedBytes()).isLessThan(decisionBytes * 101 / 100);
        assertThat(coordinator.offset(0)).isEqualTo(42);
        assertThat(coordinator.offset(1)).isEqualTo(commits);
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    @Slow
    @Test
    void shouldWriteAtMostTwiceTheDecisionsOfVeryManyGroups() {
        // given
        int groups = 20_000;
        long[] largestBatch = {0};
        log.observe(batch -> largestBatch[0] = Math.max(largestBatch[0], batch.length()), batch -> {});
        long decisionBytes = 0;

        // when
        for (int number = 0; number < 5 * groups; number++) {
            long before = log.committedBytes();
            submit(number < groups ? number : number % 100, number);
            decisionBytes += log.committedBytes() - before;
            if (number % 100 == 0) {
                coordinator.tick(100);
                log.commitAll();
            }
        }

        // then
        assertThat(log.logStart()).isGreaterThan(3L * groups);
        assertThat(log.committedBytes()).isLessThan(2 * decisionBytes);
        assertThat(largestBatch[0]).isLessThanOrEqualTo(256 << 10);
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    @Test
    void shouldShrinkALogThatIsAlreadyLargeAndThenWriteNothing() {
        // given
        growLog();
        coordinator.restart();

        // when
        coordinator.settle();
        long written = log.committedBytes();
        for (int hour = 0; hour < 30 * 24; hour++) {
            coordinator.tick(3_600_000);
            log.commitAll();
        }

        // then
        assertThat(log.keptBytes()).isLessThan(1_000);
        assertThat(log.committedBytes()).isEqualTo(written);
        assertThat(coordinator.offset(0)).isEqualTo(1_999);
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    @Test
    void shouldEmptyTheLogOfAnEmptyTable() {
        growLog();
        coordinator.submit(delete(0));

        coordinator.settle();

        assertThat(log.keptBytes()).isZero();
    }

    @Test
    void shouldNotUndoACommitThatIsStillUnderWay() {
        // given
        growLog();
        coordinator.submit(commit(0, 1, 5_000, 0));

        // when
        coordinator.tick(100);
        coordinator.settle();
        coordinator.restart();

        // then
        assertThat(log.logStart()).isPositive();
        assertThat(coordinator.offset(0)).isEqualTo(5_000);
    }

    @Test
    void shouldGoOnServingWhenOnlyAChunkIsRefused() {
        // given
        growLog();
        coordinator.tick(100);

        // when
        log.refuse(new Rejection.NotEnoughReplicas(2, 1));
        coordinator.tick(9_999);

        // then
        assertThat(log.waiting()).isZero();
        assertThat(log.logStart()).isZero();
        assertThat(coordinator.offset(0)).isEqualTo(1_999);
        coordinator.settle();
        assertThat(log.logStart()).isPositive();
    }

    /** The refused chunk lay between the two decisions, so the second could not name the first as its predecessor. */
    @Test
    void shouldStoreNoDecisionBehindARefusedOneAcrossARefusedChunk() {
        // given
        growLogOfLargeTable();
        coordinator.submit(commit(0, 1, 2, 0));

        // when
        log.refuseNextAppend();
        coordinator.tick(100);
        coordinator.submit(commit(1, 1, 2, 0));
        log.refuse(new Rejection.Overloaded());
        coordinator.settle();

        // then
        assertThat(coordinator.offset(0)).isEqualTo(1);
        assertThat(coordinator.offset(1)).isEqualTo(1);
    }

    @Test
    void shouldNotSendAChunkThatTheDiskWouldRefuse() {
        growLogOfLargeTable();
        Drivers term = coordinator.partition().shards();
        log.leaveFree(220);

        coordinator.submit(commit(0, 1, 2, 0));
        coordinator.tick(100);
        coordinator.settle();

        assertThat(coordinator.partition().shards()).isSameAs(term);
        assertThat(coordinator.offset(0)).isEqualTo(2);
        assertThat(log.logStart()).isZero();
        log.leaveFree(1_000);
        coordinator.settle();
        assertThat(log.logStart()).isPositive();
    }

    @Test
    void shouldShrinkOnANearlyFullDiskWhileEveryCommitIsRefused() {
        // given
        growLog();
        log.nearlyFull(true);

        // when
        for (int tick = 0; tick < 100; tick++) {
            coordinator.partition().request(DiskUse.NEEDS_SPACE, failure -> {}, (drivers, request) -> fail("admitted"));
            coordinator.tick(100);
            log.commitAll();
        }

        // then
        assertThat(log.keptBytes()).isLessThan(1_000);
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    /** The table is too large for the reserve of the disk. */
    private void growLogOfLargeTable() {
        for (int number = 0; number < 120; number++) {
            coordinator.submit(commit(number % 40, 10, 1, 4_000));
            log.commitAll();
        }
    }

    /** Leaves the log as a release without snapshots would. */
    private void growLog() {
        for (int offset = 0; offset < 2_000; offset++) {
            submit(0, offset);
        }
    }

    private void submit(int group, long offset) {
        coordinator.submit(commit(group, 1, offset, 0));
        log.commitAll();
    }
}
