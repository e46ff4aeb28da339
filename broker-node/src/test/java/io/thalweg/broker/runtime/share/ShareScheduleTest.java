package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareSettingCatalogue.DEAD_LETTER_TOPIC;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.PartitionLimits;
import io.thalweg.broker.share.ScheduledRecords;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.StoredPages;
import io.thalweg.harness.Slow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Scheduled records. */
final class ShareScheduleTest {
    private static LeaderRig rig(String order) {
        return new LeaderRig(SCHEDULE, "timestamp", ORDER, order);
    }

    private static void schedule(LeaderRig rig, int records) {
        rig.schedule(records, offset -> "k" + offset, offset -> HOUR);
    }

    private static List<Long> drain(LeaderRig rig) {
        List<Long> delivered = new ArrayList<>();
        for (Acquired jobs = rig.poll(1_000); !jobs.parts().isEmpty(); jobs = rig.poll(1_000)) {
            delivered.addAll(offsets(jobs));
            assertThat(delivered.size()).isLessThanOrEqualTo((int) rig.log.logEnd);
            rig.ack(jobs, ACCEPT);
        }
        return delivered;
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    @Slow
    void shouldNeedLessThanAByteForEachScheduledRecord(String order) {
        int records = 300_000;
        LeaderRig rig = rig(order);
        Random random = new Random(1);
        rig.schedule(records, offset -> "k" + offset, offset -> HOUR + random.nextLong(20 * HOUR));
        rig.produce("now");

        assertThat(drain(rig)).containsExactly((long) records);
        assertThat(rig.snapshot().stateBytes()).isLessThan(records / 2);
        assertThat(rig.coordinator.writes.stream()
                        .flatMap(List::stream)
                        .flatMap(write -> write.pages().entrySet().stream())
                        // ScheduledFailoverTest bounds the key filter.
                        .filter(page -> !StoredPages.isKeyFilter(page.getKey()))
                        .mapToInt(page -> page.getValue().length)
                        .sum())
                .isLessThan(records / 50);

        rig.failOver();
        rig.log.reads = 0;
        rig.produce("k7", "now");

        assertThat(drain(rig)).hasSize(order.equals("key") ? 1 : 2).endsWith(records + 2L);
        assertThat(rig.log.reads).isLessThan(order.equals("key") ? 30 : 3);
        assertThat(rig.figures().scheduled()).isGreaterThanOrEqualTo(records);
    }

    @Test
    void shouldPromoteOnlyWhatWorkersNeedWhenAllAreDueAtOnce() {
        LeaderRig rig = rig("key");
        schedule(rig, 20_000);
        drain(rig);
        rig.wallMillis += HOUR + 5;

        assertThat(rig.figures()).returns(0L, ShareFigures::scheduled).returns(5L, ShareFigures::oldestDueAgeMillis);
        assertThat(rig.snapshot().stateBytes()).isLessThan(200_000);
        assertThat(drain(rig)).hasSize(20_000).isSorted();
        assertThat(rig.coordinator.shard.takeOver(KEY, 9).result().pages()).isEmpty();
    }

    @Test
    void shouldNotStallOnRecordsBehindAScheduledRecordOfTheirKey() {
        LeaderRig rig = rig("key");
        rig.schedule(110_000, offset -> "hot", offset -> offset == 0 ? HOUR : 0);
        rig.produce("other");

        assertThat(drain(rig)).containsExactly(110_000L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldWakeAWaiterWhenARecordIsDue(String order) {
        LeaderRig rig = rig(order);
        rig.produceAt(rig.wallMillis + 90_123);
        AtomicBoolean woken = new AtomicBoolean();
        rig.leaders.awaitAvailable(KEY, 1, () -> woken.set(true));

        rig.advance(90_122);
        assertThat(woken).isFalse();
        rig.advance(1);
        assertThat(woken).isTrue();
    }

    @Test
    void shouldListAndCancelReadAndUnreadRecords() {
        LeaderRig rig = rig("key");
        schedule(rig, 3);
        assertThat(list(rig)).containsExactly(0L, 1L, 2L);
        assertThat(rig.coordinator.shard.describe(GROUP).startOffsets()).isEmpty();
        rig.produce("k1");
        assertThat(drain(rig)).isEmpty();
        rig.produce("due");
        schedule(rig, 3);

        assertThat(Stream.of(3L, 1L, 1L, 6L, 4L, -1L, Long.MAX_VALUE)
                        .map(offset -> rig.await(rig.leaders.cancel(KEY, offset))))
                .containsExactly(false, true, false, true, false, false, false);
        rig.failOver();

        assertThat(list(rig)).containsExactly(0L, 2L, 5L, 7L);
        assertThat(drain(rig)).containsExactlyInAnyOrder(3L, 4L);
        rig.advance(HOUR);
        assertThat(drain(rig)).containsExactly(0L, 2L, 5L, 7L);
    }

    private static List<Long> list(LeaderRig rig) {
        List<Long> found = new ArrayList<>();
        long next = 0;
        for (int pages = 0; pages < 10 && next != ScheduledRecords.END; pages++) {
            ScheduledRecords page = rig.await(rig.leaders.scheduled(KEY, next, 2));
            page.records().forEach(record -> found.add(record.offset()));
            next = page.nextOffset();
        }
        return found;
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void shouldDeliverAllWhenTheScheduleIsTurnedOff(boolean storedAsRange, boolean failOver) {
        LeaderRig rig = rig("key");
        rig.produceAt(Long.MAX_VALUE);
        if (storedAsRange) {
            rig.coordinator.shard.importState(KEY, StoredPages.scheduledRanges(1, Long.MAX_VALUE), true);
        }
        rig.produce("k0");
        assertThat(drain(rig)).isEmpty();
        rig.advance(1_000);
        if (failOver) {
            rig.failOver();
        }

        rig.alter(SCHEDULE, "none");

        assertThat(drain(rig)).containsExactly(0L, 1L);
    }

    @ParameterizedTest
    @CsvSource({"key,true", "key,false", "none,true", "none,false"})
    void shouldWriteDeadLettersOnceRetentionEndsBeforeTheDueTime(String order, boolean topicFirst) {
        LeaderRig rig = rig(order);
        Runnable nameTopic = () -> rig.alter(DEAD_LETTER_TOPIC, "dead");
        Runnable shorten = () -> rig.setRetention(HOUR);
        (topicFirst ? nameTopic : shorten).run();
        rig.schedule(3_000, offset -> "k" + offset, offset -> HOUR + offset % 2);
        drain(rig);
        rig.advance(1_000);
        assertThat(rig.figures().diagnosis().longestDelayMillis()).isEqualTo(HOUR + 1);
        rig.failOver();

        (topicFirst ? shorten : nameTopic).run();
        rig.figures();

        assertThat(rig.deadLetters).hasSize(1_500);
        assertThat(rig.figures().scheduled()).isEqualTo(1_500);
    }

    @Test
    void shouldExplainAndKeepRecordsWhoseDeadLettersFail() {
        LeaderRig rig = rig("key");
        rig.alter(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records ->
                CompletableFuture.failedFuture(new ShareException(ShareError.UNKNOWN_PARTITION, "It is gone."));
        rig.produce("a");
        rig.produceAt(rig.wallMillis + 25 * HOUR);
        Acquired job = rig.poll(2);
        var claim = new LockClaim.Delivery(job.stateEpoch(), job.ownerEpoch(), 1);
        rig.await(rig.leaders.acknowledge(
                KEY,
                List.of(new Acknowledgement(0, 0, claim, ShareOutcome.REJECT, OptionalInt.empty(), "no address"))));
        assertThat(rig.figures().diagnosis())
                .isEqualTo(new ShareDiagnosis(
                        1,
                        "no address",
                        rig.wallMillis,
                        0,
                        "Cannot write dead letters to topic dead. It is gone.",
                        0,
                        0));

        rig.coordinator.shard.alter(GROUP, Map.of(), Map.of(), Set.of(DEAD_LETTER_TOPIC), false, 0);
        rig.advance(2_000);

        assertThat(drain(rig)).containsExactly(0L);
        assertThat(list(rig)).containsExactly(1L);
        assertThat(rig.figures().diagnosis().problem()).isEmpty();
    }

    @Test
    void shouldKeepALargeIndexForAWorkerThatAsksRarely() {
        LeaderRig rig = rig("key");
        schedule(rig, 10_000);
        rig.receive(1);

        rig.advance(2 * ShareSlot.IDLE_MILLIS);
        rig.receive(1);

        assertThat(rig.coordinator.takeOvers).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldReportTheLongestDelayOfTheRemainingRecords(String order) {
        LeaderRig rig = rig(order);
        rig.schedule(2, offset -> "same", offset -> (offset + 1) * HOUR);
        drain(rig);
        rig.advance(5_000);
        rig.failOver();
        assertThat(rig.figures().diagnosis().longestDelayMillis()).isEqualTo(2 * HOUR);

        drain(rig);
        rig.await(rig.leaders.cancel(KEY, 1));

        assertThat(rig.figures().diagnosis().longestDelayMillis()).isEqualTo(HOUR);
    }

    @Test
    void shouldFinishDeferredRecordsThatLeaveTheLog() {
        LeaderRig rig = rig("none");
        schedule(rig, 10);
        RecordBatch compacted = rig.append(new BatchBuilder(MemoryPartition.SEED)
                .add(new byte[1], new byte[1], rig.wallMillis + HOUR)
                .build());
        schedule(rig, 1);
        schedule(rig, 5);
        drain(rig);

        rig.log.logStart = 9;
        rig.log.remove(compacted);
        rig.log.truncate(12);
        rig.advance(HOUR);

        assertThat(drain(rig)).containsExactly(9L, 11L);
        assertThat(rig.figures()).returns(9L, ShareFigures::expired).returns(0L, ShareFigures::backlog);
    }

    @Test
    void shouldConvertThePagesOfFeatureLevel3() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp", ORDER, "key", DEAD_LETTER_TOPIC, "dead");
        schedule(rig, 1_000);
        rig.produce("k999");
        rig.coordinator.shard.importState(KEY, StoredPages.scheduledRanges(1_000, rig.wallMillis + HOUR), true);
        assertThat(rig.coordinator.shard.takeOver(KEY, 1).result().pages()).containsOnlyKeys(0L, 1L, 2L, 3L);

        assertThat(drain(rig)).isEmpty();
        assertThat(rig.snapshot().stateBytes()).isLessThan(10_000);
        rig.advance(HOUR);
        assertThat(drain(rig)).hasSize(1_001).isSorted();
    }

    @Test
    void shouldWaitAndSayWhyWhileTheIndexHasNoSpace() {
        LeaderRig rig = rig("key");
        rig.indexDiskFull = true;
        schedule(rig, 2);
        rig.produce("k0", "other");

        assertThat(drain(rig)).isEmpty();
        assertThat(rig.figures().diagnosis().problem()).contains("Free space");
        rig.indexDiskFull = false;
        rig.advance(1_000);
        assertThat(drain(rig)).containsExactly(3L);
    }

    /** Each write is as small as it can be, and the leader often crashes between two writes of one change. */
    @ParameterizedTest
    @CsvSource({"key,1", "key,2", "none,3"})
    @Slow
    void shouldDeliverEachRecordOnceInOrderAndOnTimeThroughCrashes(String order, int seed) {
        var limits = new LeaderLimits(64 << 20, 64 << 20, 10, 100, new PartitionLimits(100_000, 256, 1));
        LeaderRig rig = new LeaderRig(limits, SCHEDULE, "timestamp", ORDER, order);
        Random random = new Random(seed);
        Map<Long, String> keys = new HashMap<>();
        Map<Long, Long> waiting = new TreeMap<>();
        for (int round = 0; round < 24; round++) {
            rig.schedule(
                    round < 12 ? 1_500 : 0,
                    offset -> keys.computeIfAbsent(offset, unused -> "k" + random.nextInt(6_000)),
                    offset -> {
                        long delay = Math.max(0, random.nextInt(12) - 2) * HOUR;
                        waiting.put(offset, rig.wallMillis + delay);
                        return delay;
                    });
            crashWhileWriting(rig, random.nextInt(5));
            for (int i = 0; i < 20; i++) {
                long offset = random.nextLong(rig.log.logEnd);
                if (waiting.getOrDefault(offset, 0L) > rig.wallMillis) {
                    assertThat(rig.await(rig.leaders.cancel(KEY, offset))).isTrue();
                    waiting.remove(offset);
                }
            }
            Function<Long, String> lane = offset -> order.equals("key") ? "" + keys.get(offset) : "" + offset;
            Set<String> blocked = new HashSet<>();
            List<Long> expected = new ArrayList<>();
            waiting.forEach((offset, dueMillis) -> {
                if (dueMillis > rig.wallMillis) {
                    blocked.add(lane.apply(offset));
                } else if (!blocked.contains(lane.apply(offset))) {
                    expected.add(offset);
                }
            });

            assertThat(drain(rig).stream().collect(Collectors.groupingBy(lane)))
                    .isEqualTo(expected.stream().collect(Collectors.groupingBy(lane)));
            expected.forEach(waiting::remove);
            assertThat(rig.figures().backlog()).isEqualTo(waiting.size());
            rig.wallMillis += HOUR;
        }
        assertThat(waiting).isEmpty();
    }

    private static void crashWhileWriting(LeaderRig rig, int writes) {
        rig.leaders.awaitAvailable(KEY, 10_000, () -> {});
        rig.run();
        rig.coordinator.holding = true;
        rig.advance(StateWriter.CHECK_MILLIS);
        for (int i = 0; i < writes; i++) {
            rig.coordinator.release();
            rig.run();
        }
        rig.coordinator.held.clear();
        rig.coordinator.holding = false;
        rig.failOver();
    }
}
