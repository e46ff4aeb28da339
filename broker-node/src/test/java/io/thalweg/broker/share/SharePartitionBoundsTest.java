package io.thalweg.broker.share;

import static io.thalweg.broker.share.DrivenPartition.DEAD_LETTERS;
import static io.thalweg.broker.share.DrivenPartition.ORDERED;
import static io.thalweg.broker.share.DrivenPartition.SCHEDULED;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.DrivenPartition.Job;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Memory, stored rows and writes stay bounded under a large backlog and over a long time. */
final class SharePartitionBoundsTest {
    private static final int LIMIT = PartitionLimits.DEFAULT.maxUnfinished();
    private static final long MINUTE_MILLIS = 60_000;

    /** The epoch, the group and the head. */
    private static final int FIXED_ROWS = 3;

    @Test
    void shouldWorkOffTenTimesTheLimitWithoutGrowing() throws ReflectiveOperationException {
        var queue = new DrivenPartition();
        queue.addPlain(1);
        queue.receiveOne();

        while (queue.partition.readPosition() < 10L * LIMIT) {
            queue.addPlain(5_000);
            LockGrant grant = queue.partition.acquire(queue.partition.peek(5_000, queue.now()), "m", 0, queue.now());
            assertThat(grant.ranges()).hasSize(1);
            assertThat(countObjects(queue.partition)).isLessThan(300);
            queue.ack(grant.ranges().get(0).first(), grant.ranges().get(0).last(), new LockClaim.Member("m"), ACCEPT);
            assertThat(queue.writeOnce().pages()).hasSizeLessThan(2);
        }

        assertThat(queue.partition.unfinished()).isEqualTo(1);
        assertThat(queue.rowCount()).isEqualTo(FIXED_ROWS + 1);
    }

    @Test
    void shouldStopReadingAtTheLimitWhenTenTimesAsManyRecordsHaveKeys() {
        var queue = new DrivenPartition(ORDERED);
        for (int count = 0; count < 10 * LIMIT; count++) {
            queue.addKeys(1 + count);
        }

        List<ShareWrite> writes = queue.store();

        assertThat(queue.partition.readPosition()).isEqualTo(LIMIT);
        assertThat(queue.partition.figures(1, OptionalLong.empty(), queue.now()).stalled())
                .isTrue();
        assertThat(queue.partition.estimatedBytes()).isLessThan(36 << 20);
        assertThat(queue.rowBytes()).isLessThan(14L * LIMIT);
        assertThat(writes)
                .hasSizeGreaterThan(1)
                .allSatisfy(write -> assertThat(bytes(write)).isLessThan(512 << 10));
        queue.failOver();
        for (long offset = 0; offset < 1_000; offset++) {
            List<Job> jobs = queue.receive(1);
            assertThat(jobs).extracting(Job::offset).containsExactly(offset);
            queue.ack(jobs.get(0), ACCEPT);
            queue.addKeys(-1 - offset);
            assertThat(queue.writeOnce().pages()).hasSize(2);
        }
    }

    @Test
    void shouldSplitAChangeOfManyPagesAndSurviveAFailoverAfterEachPart() {
        var limits = new PartitionLimits(LIMIT, 10, 4_000);
        for (int parts = 1; parts <= 5; parts++) {
            var queue = new DrivenPartition(limits);
            for (long page = 0; page < 100; page++) {
                queue.partition.addRange(page * 256 + 9, page * 256 + 9, queue.wallMillis);
            }
            long ticket = queue.partition.requestWrite();
            for (int part = 0; part < parts; part++) {
                queue.writeOnce();
            }
            assertThat(queue.partition.isStored(ticket)).isFalse();

            queue.failOver();

            assertThat(queue.partition.unfinished()).isPositive();
            assertThat(queue.partition.readPosition()).isEqualTo(256L * queue.partition.unfinished());
        }
    }

    @Test
    void shouldKeepOnlyAFewRecordsUnfinishedWhileTheShardOrTheMemoryIsFull() {
        var queue = new DrivenPartition();
        ShareState state = queue.takeOver();
        var full = new ShareState(
                state.stateEpoch(), state.ownerEpoch(), state.readPosition(), state.pages(), state.settings(), true);
        var partition = new SharePartition(DrivenPartition.KEY, full, 0, queue.now());

        assertThat(partition.addRange(0, 999, 0)).isFalse();
        assertThat(partition.readPosition()).isEqualTo(256);
        partition.nextWrite();
        partition.writeStored(new ShareWriteResult.Stored(state.settings(), false));
        assertThat(partition.room()).isEqualTo(LIMIT - 256);
        partition.setMemoryFull(true);
        assertThat(partition.room()).isZero();
    }

    @Test
    void shouldLimitTheMessagesOfDyingRecords() {
        var queue = new DrivenPartition(DEAD_LETTERS);
        queue.addPlain(10_000);

        for (Job job : queue.receive(10_000)) {
            queue.ack(new Acknowledgement(
                    job.offset(), job.offset(), job.claim(), REJECT, OptionalInt.empty(), "x".repeat(2_000)));
        }

        assertThat(queue.partition.dying()).isEqualTo(10_000);
        assertThat(queue.partition.estimatedBytes()).isLessThan(6 << 20);
    }

    /** Ten minutes at a time: new keys, scheduled records, failures, dead letters, and workers that never report. */
    @ParameterizedTest
    @ValueSource(strings = {"order=none", "order=key"})
    void shouldNotGrowInAMonth(String order) throws ReflectiveOperationException {
        var queue = new DrivenPartition(order, SCHEDULED, DEAD_LETTERS);
        int idleObjects = countObjects(queue.partition);
        var random = new SplittableRandom(1);
        queue.addDueIn(-1, 30 * 24 * 60 * MINUTE_MILLIS);

        for (int step = 0; step < 31 * 24 * 6; step++) {
            for (int count = 0; count < 20 && step < 30 * 24 * 6; count++) {
                queue.partition.skipTo(queue.partition.readPosition() + random.nextInt(20));
                queue.addDueIn(1L + step * 5L + random.nextInt(10), random.nextInt(10) == 0 ? 60 * MINUTE_MILLIS : 0);
            }
            work(queue, random, "member-" + step);
            queue.pass(10 * MINUTE_MILLIS);
            if (step % 144 == 0) {
                assertThat(countObjects(queue.partition)).isLessThan(3_000);
                assertThat(queue.rowBytes()).isLessThan(10_000);
            }
        }

        assertThat(queue.figures().deadLetters()).isPositive();
        assertThat(queue.partition.estimatedBytes()).isZero();
        assertThat(countObjects(queue.partition)).isLessThan(idleObjects + 20);
        assertThat(queue.rowCount()).as("the fixed rows and the totals").isEqualTo(FIXED_ROWS + 1);
    }

    private static void work(DrivenPartition queue, SplittableRandom random, String member) {
        for (List<Job> jobs = queue.receive(member, 10); !jobs.isEmpty(); jobs = queue.receive(member, 10)) {
            for (Job job : jobs) {
                int dice = random.nextInt(20);
                if (dice > 0) {
                    ShareOutcome outcome = dice == 1 ? REJECT : RELEASE;
                    queue.ack(job.offset(), job.offset(), new LockClaim.Member(member), dice > 3 ? ACCEPT : outcome);
                }
            }
        }
        queue.partition.deadLettersWritten(queue.dying());
        queue.store();
    }

    private static long bytes(ShareWrite write) {
        return write.pages().values().stream().mapToLong(page -> page.length).sum();
    }

    /** Counts what an object retains: the objects of this package, and the entries of their collections. */
    private static int countObjects(Object root) throws ReflectiveOperationException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> pending = new ArrayDeque<>(List.of(root));
        while (!pending.isEmpty()) {
            Object next = pending.remove();
            if (!seen.add(next)) {
                continue;
            }
            if (next instanceof Collection<?> collection) {
                pending.addAll(collection);
            } else if (next instanceof Map<?, ?> map) {
                pending.addAll(map.keySet());
                pending.addAll(map.values());
            } else if (next.getClass().getPackageName().equals(SharePartition.class.getPackageName())) {
                for (Field field : next.getClass().getDeclaredFields()) {
                    field.setAccessible(true);
                    Object value = field.get(next);
                    if (value != null && !field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
                        pending.add(value);
                    }
                }
            }
        }
        return seen.size();
    }
}
