package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.MemoryLog;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.StagedLog;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.copy.OffsetRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MirroredLogTest {
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "delete.retention.ms", "1000");

    private final MemoryLog source = new MemoryLog();
    private final MemoryLog target = new MemoryLog();
    private final SimulatedLogs hidden = new SimulatedLogs(() -> {});
    private final List<String> losses = new ArrayList<>();

    private Map<String, String> settings = Map.of();
    private boolean skipLost = true;
    private long cuts;
    private long now = 1_000_000;

    /** One life of a mirror. */
    private record Life(TargetLog copy, MirroredLog log, Supplier<Cut> cuts) {

        Checkpoint finish() {
            Cut cut = cuts.get();
            boolean staged = false;
            for (StepResult result = log.copy(cut); result != StepResult.DONE; ) {
                cut = result == StepResult.OUTDATED ? cuts.get() : cut;
                staged |= result == StepResult.STAGED;
                result = staged ? log.publish() : log.copy(cut);
            }
            return copy.checkpoint();
        }
    }

    private Life start(Checkpoint from) {
        var copy =
                new TargetLog(target, MemoryLog.NAME, MemoryLog.NAME.topicId(), from, true, new TransferSizes(() -> 0));
        var topic = new TopicShape("orders", MemoryLog.NAME.topicId(), 1, 1, settings);
        var rules = new MirroredLog.Rules(
                new LossReport(skipLost, losses::add),
                true,
                () -> now,
                note -> {},
                new TransferSizes(() -> 0),
                false,
                count -> {});
        return new Life(
                copy,
                new MirroredLog(source, topic, 0, copy, new StagedLog(hidden, hidden, copy), rules),
                () -> source.cut(++cuts, now));
    }

    private Life start() {
        return start(Checkpoint.first("source"));
    }

    @Test
    void shouldAskFor8MibOfABacklogAtOnce() {
        for (int batch = 0; batch < 6; batch++) {
            source.produceBytes(100_000);
        }

        start().finish();

        assertThat(source.readLimit()).isEqualTo(8 << 20);
    }

    @Test
    void shouldLeaveNoDoubleAndNoGapWhereverTwoMirrorsAreKilled() {
        for (int seed = 0; seed < 100; seed++) {
            new MirroredLogTest().killAtRandom(seed);
        }
    }

    private void killAtRandom(int seed) {
        var random = new Random(seed);
        source.produce(50);
        if (seed % 2 == 0) {
            source.expire();
        }
        target.trouble(() -> {
            int dice = random.nextInt(20);
            if (dice == 0) {
                target.elect();
            } else if (dice < 3) {
                throw ThalwegException.of(ErrorReason.CONNECTION_LOST, "killed, or no answer");
            }
        });
        Life[] lives = {start(), start()};
        Checkpoint saved = lives[0].copy().checkpoint();
        for (int step = 0; step < 40; step++) {
            random.ints(random.nextInt(4), 1, 3).forEach(source::produce);
            if (random.nextInt(5) == 0) {
                source.elect();
            }
            int which = random.nextInt(lives.length);
            try {
                lives[which].log().follow();
            } catch (RetriableException e) {
                lives[which] = random.nextBoolean() ? start(saved) : lives[which];
            }
            saved = random.nextInt(6) == 0 ? lives[which].copy().checkpoint() : saved;
        }
        target.trouble(() -> {});
        Life last = start(saved);
        long end = last.finish().done();

        NavigableMap<Long, String> originals = source.records();
        NavigableMap<Long, String> copies = target.records();
        assertThat(List.copyOf(copies.values())).as("seed %s", seed).isEqualTo(List.copyOf(originals.values()));
        assertThat(losses).isEmpty();
        long from = end / 3;
        List<OffsetRun> runs = last.copy().runs(from, end);
        originals
                .tailMap(from)
                .forEach((offset, record) -> assertThat(runs.stream()
                                .filter(run -> run.start() <= offset && offset < run.end())
                                .map(run -> copies.getOrDefault(offset + run.shift(), "")))
                        .containsExactly(record));
        for (long position = 0; position <= end; position++) {
            assertThat(copies.tailMap(last.copy().translate(position)).size())
                    .as("seed %s, unread at %s", seed, position)
                    .isEqualTo(originals.tailMap(position).size());
        }
    }

    @Test
    void shouldKeepOffsetsAndLogStartWhileTheTargetKeepsItsLeader() {
        source.produce(700);
        source.expire();
        source.produce(2);
        source.elect();
        source.produce(1);
        source.elect();

        assertThat(start().finish().shifted()).isFalse();

        assertThat(target.records()).isEqualTo(source.records());
        assertThat(target.ends(MemoryLog.NAME)).isEqualTo(source.ends(MemoryLog.NAME));
    }

    @Test
    void shouldKeepOffsetsAcrossHolesAndGoOnWhenItsLastRecordIsCompactedAway() {
        source.produce(2);
        source.produce(2);
        source.produce(2);
        source.compactAway(3);
        Checkpoint saved = start().finish();
        source.produce(2);
        source.produce(2);
        source.compactAway(5);
        source.compactAway(7);

        assertThat(start(saved).finish().shifted()).isFalse();

        assertThat(target.records()).containsOnlyKeys(1L, 2L, 5L, 6L, 9L, 10L);
    }

    @Test
    void shouldGoOnToTheRecordForWhichCompactionRemovedOneMeanwhile() {
        source.produce(1);
        source.produce(1);
        var calls = new AtomicInteger();
        source.trouble(() -> {
            if (calls.incrementAndGet() == 2) {
                IntStream.range(0, 8).forEach(i -> source.produce(1));
                source.compactAway(1);
            }
        });

        start().finish();

        assertThat(target.records()).isEqualTo(source.records());
    }

    @Test
    void shouldBeginInsideTheBatchWhereTheSourceWasTrimmed() {
        source.produce(5);
        source.trim(4);
        start().finish();
        source.produce(1);

        assertThat(start().finish().shifted()).isFalse();

        assertThat(target.records()).containsOnlyKeys(4L, 5L, 6L);
        assertThat(target.ends(MemoryLog.NAME)).isEqualTo(source.ends(MemoryLog.NAME));
    }

    @Test
    void shouldPlaceNoGroupAheadOfTheCopy() {
        source.produce(2);
        Life life = start();
        life.finish();

        assertThat(life.copy().translate(90)).isEqualTo(3);
    }

    @Test
    void shouldStopAtARecordThatSomebodyElseWrote() {
        Life life = start();
        life.finish();
        target.produce(1);
        source.produce(1);

        assertThatThrownBy(life::finish).hasMessageContaining("offset 1 that this copy did not write");
    }

    @Test
    void shouldNoticeThatARecoveryReplacedCopiedRecords() {
        source.produce(3);
        Life running = start();
        Checkpoint saved = running.finish();
        source.recover();
        source.produce(2);
        source.produce(2);

        assertThatThrownBy(running::finish).hasMessageContaining("recovery");
        assertThatThrownBy(start(saved)::finish).hasMessageContaining("recovery");
    }

    @Test
    void shouldNeitherRepeatNorSkipRecordsAfterTheTargetHasExpired() {
        target.elect();
        source.produce(3);
        start().finish();
        target.produce(2);
        target.expire();
        source.produce(1);

        start().finish();

        assertThat(target.records().values())
                .containsExactly(source.records().lastEntry().getValue());
    }

    @Test
    void shouldTellOnceOfRecordsThatExpiredWhileItWasAway() {
        source.produce(3);
        Checkpoint saved = start().finish();
        source.produce(5);
        source.expire();

        start(start(saved).finish()).finish();

        assertThat(losses).singleElement().asString().contains("offsets 4 to 8");
        assertThat(target.records()).hasSize(3);
    }

    @Test
    void shouldCleanTheTargetInTheOffsetsOfTheSourcesCleaning() {
        settings = COMPACTED;
        source.produce(2);
        Life life = start();
        life.finish();
        source.produce(2);
        source.clean(3);
        source.produce(2);

        assertThat(life.finish().shifted()).isFalse();

        assertThat(target.cleanings()).isEqualTo(1);
        assertThat(target.records()).isEqualTo(source.records());
    }

    @ParameterizedTest
    @CsvSource({"delete", "compact"})
    void shouldCopyTheRemainingRecordsOfALeaderWithoutALease(String policy) {
        settings = Map.of("cleanup.policy", policy);
        source.produce(1);
        Life life = start();
        long syncedMillis = life.finish().syncedMillis();
        source.elect();
        source.produce(2);
        source.expireLease();

        for (int step = 0; step < 3; step++) {
            now += 60_000;
            life.log().follow();
        }

        assertThat(target.records()).isEqualTo(source.records());
        assertThat(life.copy().checkpoint().syncedMillis()).isEqualTo(syncedMillis);
        assertThat(source.withheldEnds()).isLessThanOrEqualTo(1);
    }

    @Test
    void shouldNotCleanAtAGapThatAWriteWithALostResponseHasPassed() {
        settings = Map.of("cleanup.policy", "compact");
        source.produce(2);
        Life life = start();
        life.finish();
        source.clean(3);
        source.produce(2);
        life.finish();
        // So soon after a cleaning, the mirror does not pause at this gap.
        source.clean(3);
        source.produce(2);
        stepWithALostResponse(life);
        now += 5_000;

        life.log().follow();

        assertThat(target.cleanings()).isEqualTo(1);
        assertThat(target.records()).isEqualTo(source.records());
    }

    @Test
    void shouldReportTombstonesThatExpiredAfterAFirstWriteWithALostResponse() {
        settings = COMPACTED;
        source.produce(1);
        Life life = start();
        stepWithALostResponse(life);
        source.produce(1);
        source.produce(1);
        source.compactAway(2);
        now += 1_000;

        life.finish();

        assertThat(losses).singleElement().asString().contains("tombstones");
    }

    private void stepWithALostResponse(Life life) {
        int before = target.records().size();
        target.trouble(() -> {
            if (target.records().size() > before) {
                throw ThalwegException.of(ErrorReason.CONNECTION_LOST, "no response");
            }
        });
        assertThatThrownBy(life.log()::follow).isInstanceOf(RetriableException.class);
        target.trouble(() -> {});
    }

    @Test
    void shouldNotCleanANewCopy() {
        settings = COMPACTED;
        source.produce(2);
        source.clean(1);
        source.produce(2);

        assertThat(start().finish().shifted()).isFalse();

        assertThat(target.cleanings()).isZero();
    }

    @Test
    void shouldTakeTheSyncTimeOfANewChildFromTheCopyOfItsParent() {
        settings = COMPACTED;
        Life parent = start(new Checkpoint("source", 1, 1, 1, 0, Long.MAX_VALUE, now - 500));
        IntStream.range(0, 3).forEach(i -> source.produce(1));
        source.compactAway(2);
        Life child = start();
        child.log().inherit(List.of(parent.copy()), Long.MAX_VALUE);
        child.finish();
        assertThat(losses).singleElement().asString().contains("tombstones");
    }

    @ParameterizedTest
    @CsvSource({"499, 0", "500, 1"})
    void shouldReportRemovedRecordsOnlyAfterTheTombstoneWindow(long awayMillis, int reports) {
        settings = COMPACTED;
        source.produce(1);
        Checkpoint saved = start().finish();
        IntStream.range(0, 12).forEach(i -> source.produce(1));
        source.compactAway(2);
        source.compactAway(11);
        now += awayMillis;

        start(saved).finish();

        assertThat(losses).hasSize(reports).allMatch(loss -> loss.contains("tombstones"));
    }

    @Test
    void shouldCopyNothingPastMissedTombstonesUnlessToldTo() {
        settings = COMPACTED;
        source.produce(1);
        Checkpoint saved = start().finish();
        source.produce(1);
        source.produce(1);
        source.compactAway(2);
        now += 1_000;
        skipLost = false;
        Life strict = start(saved);

        assertThatThrownBy(strict.log()::follow).hasMessageContaining("tombstones");
        assertThatThrownBy(strict.log()::follow).hasMessageContaining("tombstones");

        assertThat(target.records()).containsOnlyKeys(1L);
        assertThat(strict.copy().checkpoint().syncedMillis()).isEqualTo(saved.syncedMillis());
    }

    @Test
    void shouldNotReportTombstonesOfALogThatWasIdleWhileItRan() {
        settings = COMPACTED;
        source.produce(1);
        Life life = start();
        for (int step = 0; step < 50; step++) {
            now += 200;
            life.log().follow();
        }
        source.produce(1);
        source.produce(1);
        source.compactAway(2);

        start(life.copy().checkpoint()).finish();

        assertThat(losses).isEmpty();
    }

    @Test
    void shouldCountTheDeleteRetentionFromTheLastCompleteRun() {
        settings = COMPACTED;
        source.produce(1);
        Checkpoint saved = start().finish();
        for (int run = 0; run < 5; run++) {
            now += 450;
            source.produce(1);
            source.produce(1);
            source.compactAway(saved.done());
            saved = start(saved).finish();
        }

        assertThat(losses).isEmpty();
    }

    @Test
    void shouldReportTombstonesThatOnlyAnOpenTransactionFollows() {
        settings = COMPACTED;
        source.produce(1);
        Checkpoint saved = start().finish();
        source.produce(1);
        source.clean(2);
        source.produceOpen();
        source.compactAway(2);
        now += 9_000;

        start(saved).log().follow();

        assertThat(losses).singleElement().asString().contains("tombstones");
    }

    @Test
    void shouldGiveUpOnATransactionThatNeverEnds() {
        source.produceOpen();

        assertThatThrownBy(start()::finish).hasMessageContaining("gave up waiting for an open transaction");
    }

    @Test
    void shouldNotReportTombstonesWhenOnlyControlBatchesWereRemoved() {
        settings = COMPACTED;
        source.produce(1);
        Checkpoint saved = start().finish();
        source.clean(2);
        source.clean(2);
        source.compactAway(2);
        now += 9_000;

        start(saved).finish();

        assertThat(losses).isEmpty();
    }

    @Test
    void shouldNotReportOldHolesHoweverLongTheFirstCopyTakes() {
        settings = COMPACTED;
        IntStream.range(0, 20).forEach(i -> source.produce(1));
        source.compactAway(15);
        target.trouble(() -> now += 500);

        start().finish();

        assertThat(losses).isEmpty();
    }
}
