package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.OffsetRange;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.SharePartition;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareTime;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The table and the log of a coordinator partition stay bounded under share groups. */
@Slow
final class ShareBoundsTest {
    private static final GroupId MAIL = new GroupId("mail");
    private static final int MIB = 1 << 20;

    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final ScriptedPartition log = coordinator.log;

    @Test
    void shouldStayBoundedForAMonthWithAStuckRecordAndAbandonedGroups() {
        run((shard, now) -> shard.create(MAIL, Map.of(), now));
        ShareState state = run((shard, now) -> shard.takeOver(key(0), 1));
        var partition = new SharePartition(key(0), state, 0, new ShareTime(0, 0));
        var claim = new LockClaim.Member("worker");
        long minutes = Duration.ofDays(30).toMinutes();
        long largest = 0;
        partition.writeStored(write(partition.nextWrite()));
        partition.addRange(0, 0, 0);
        // The time of the partition stands still, so this lock never ends.
        var time = new ShareTime(0, 0);
        partition.deliver(partition.acquire(partition.peek(1, time), "stuck", 0, time), time);

        for (long minute = 0; minute < minutes; minute++) {
            long first = partition.readPosition();
            partition.addRange(first, first + 499, 0);
            partition.deliver(partition.acquire(partition.peek(500, time), claim.id(), 0, time), time);
            var accept = new Acknowledgement(first, first + 499, claim, ShareOutcome.ACCEPT, OptionalInt.empty(), "");
            partition.acknowledge(List.of(accept), time);
            partition.writeStored(write(partition.nextWrite()));
            if (minute % 20 == 0) {
                var join = new ShareHeartbeat(new GroupId("g" + minute), "m", 0, "", "", "", List.of("orders"));
                run((shard, now) -> shard.heartbeat(join, now));
            }
            coordinator.tick(60_000);
            log.commitAll();
            largest = Math.max(largest, log.keptBytes());
            if (minute % 10_000 == 0) {
                coordinator.restart();
            }
        }

        assertThat(largest).isLessThan(80 << 10);
        assertThat(log.table.size()).isLessThan(100);
        ShareState last = run((shard, now) -> shard.takeOver(key(0), 2));
        assertThat(last.readPosition()).hasValue(500 * minutes + 1);
        assertThat(new SharePartition(key(0), last, 0, time).peek(9, time)).containsExactly(new OffsetRange(0, 0));
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    /** Each day also leaves a hundred groups behind that have read only that day's topic. */
    @Test
    void shouldStayBoundedForAMonthWithATopicThatIsDeletedDaily() {
        run((shard, now) -> shard.create(MAIL, Map.of("order", "key"), now));
        Set<TopicId> deleted = new HashSet<>();

        for (int day = 0; day < 30; day++) {
            var daily = new TopicShape(new TopicId(new UUID(3, day)), "daily", 1);
            coordinator.partition().onTopics(List.of(daily), Set.copyOf(deleted));
            storePage(new ShareKey(MAIL, new PartitionId(daily.id(), 0)));
            for (int number = 0; number < 100; number++) {
                var group = new GroupId(day + "-" + number);
                run((shard, now) -> shard.create(group, ShareSettingCatalogue.NATIVE_DEFAULTS, now));
                storePage(new ShareKey(group, new PartitionId(daily.id(), 0)));
            }
            deleted.add(daily.id());
            if (day % 2 == 0) {
                coordinator.partition().onTopics(List.of(), Set.copyOf(deleted));
            } else {
                coordinator.restart();
                run((shard, now) -> shard.forgetTopics(Set.of(daily.id())));
            }
            coordinator.settle();

            assertThat(log.table).as("the epoch counter and one group").hasSize(2);
            assertThat(log.keptBytes()).isLessThanOrEqualTo(coordinator.maxLogBytes());
        }
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    private void storePage(ShareKey key) {
        ShareState state = run((shard, now) -> shard.takeOver(key, 1));
        write(new ShareWrite(key, state.stateEpoch(), state.ownerEpoch(), 1, 9, 0, 9, Map.of(0L, new byte[100])));
    }

    /** Forty owners would each store 8 MiB, ten times the limit in total. Half of them ignore the limit. */
    @Test
    void shouldStayBoundedAtTenTimesTheBacklogAndShrinkWhenItIsFinished() {
        run((shard, now) -> shard.create(MAIL, Map.of(), now));
        List<Owner> owners = IntStream.range(0, 40).mapToObj(Owner::new).toList();
        long largest = 0;

        for (int round = 0; round < 64; round++) {
            owners.forEach(Owner::addPage);
            coordinator.tick(100);
            log.commitAll();
            largest = Math.max(largest, log.keptBytes());
        }
        assertThat(tableBytes()).isBetween(63L * MIB, 65L * MIB);
        assertThat(largest).isLessThan(66L * MIB);

        owners.forEach(Owner::finishAll);
        coordinator.settle();

        assertThat(tableBytes()).isLessThan(8 << 10);
        assertThat(log.keptBytes()).isLessThanOrEqualTo(coordinator.maxLogBytes());
        coordinator.assertThatANewReplicaGetsTheTable();
    }

    private final class Owner {
        private final ShareKey key;
        private final ShareState state;
        private final boolean obeys;
        private boolean stopped;
        private long pages;

        Owner(int index) {
            ShareKey taken = key(index);
            key = taken;
            state = run((shard, now) -> shard.takeOver(taken, 1));
            obeys = index % 2 == 0;
        }

        void addPage() {
            if (!stopped) {
                ShareWrite write = next(pages + 1, (pages + 1) * 1_024, Map.of(pages, new byte[128 << 10]));
                List<ShareWriteResult> results = run((shard, now) -> shard.write(List.of(write)));
                if (results.get(0) instanceof ShareWriteResult.Stored stored) {
                    pages++;
                    stopped = obeys && stored.shardFull();
                } else {
                    assertThat(obeys).as("an owner that obeys is fenced").isFalse();
                    stopped = true;
                }
            }
        }

        void finishAll() {
            Map<Long, byte[]> removed = new HashMap<>();
            for (long page = 0; page < pages; page++) {
                removed.put(page, new byte[0]);
            }
            write(next(pages, 0, removed));
        }

        private ShareWrite next(long pagesRead, long unfinished, Map<Long, byte[]> changed) {
            long read = pagesRead * 1_024;
            return new ShareWrite(
                    key,
                    state.stateEpoch(),
                    state.ownerEpoch(),
                    pages + 1,
                    read,
                    read - unfinished,
                    unfinished,
                    changed);
        }
    }

    private static ShareKey key(int index) {
        return new ShareKey(MAIL, new PartitionId(ScriptedCoordinator.ORDERS.id(), index));
    }

    private long tableBytes() {
        return log.table.values().stream().mapToLong(row -> row.length).sum();
    }

    private ShareWriteResult.Stored write(ShareWrite write) {
        List<ShareWriteResult> results = run((shard, now) -> shard.write(List.of(write)));
        return (ShareWriteResult.Stored) results.get(0);
    }

    private <T> T run(ShareCoordinators.Operation<T> operation) {
        CompletableFuture<T> result = coordinator.shares().commit(0, operation);
        log.commitAll();
        assertThat(result.isDone()).isTrue();
        return result.join();
    }
}
