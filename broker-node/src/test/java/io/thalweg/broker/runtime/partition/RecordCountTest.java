package io.thalweg.broker.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log written as leaders write it, for producers or for a copy. */
final class RecordCountTest {
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);

    private static final LogId LOG = new LogId(1);

    private final MemoryLogStore store = new MemoryLogStore();
    private final List<EpochOffset> epochs = new ArrayList<>();
    private final LayoutTracker tracker = new LayoutTracker(store, LOG);
    private final NavigableSet<Long> copied = new TreeSet<>();
    private long end;
    private long epoch;
    private long logStart;
    private CopyHoles holes = new CopyHoles(1);
    private boolean compacted;

    @Test
    void shouldLeaveNothingToWhoHasReadEverythingAfterALeaderChange() {
        // given
        leaderChanges();
        record();
        long read = end();

        // when
        leaderChanges();
        leaderChanges();

        // then
        assertThat(from(read)).isZero();
        assertThat(from(0)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 5})
    void shouldCountEveryRecordOfEpochsWithoutAnEpochStart(int earlierEpochs) {
        // given
        for (int i = 0; i < earlierEpochs; i++) {
            leaderChanges();
            record();
        }

        // when
        for (int i = 0; i < 4; i++) {
            epoch++;
            epochs.add(new EpochOffset(epoch, end(), 0));
            record();
        }

        // then
        assertThat(from(0)).isEqualTo(earlierEpochs + 4);
        assertThat(from(end() - 1)).isEqualTo(1);
    }

    @Test
    void shouldNotCountTheLeaderChangesBetweenTheRecords() {
        // given
        leaderChanges();
        record();
        record();
        leaderChanges();
        record();

        // then
        assertThat(from(0)).isEqualTo(3);
        assertThat(from(2)).isEqualTo(2);
        assertThat(from(end())).isZero();
        assertThat(from(end() + 5)).isZero();
    }

    @Test
    void shouldNotCountProducersThatExpiredWhileThePartitionRested() {
        // given
        leaderChanges();
        record();
        producersExpire();
        leaderChanges();
        producersExpire();
        producersExpire();

        // then
        assertThat(from(2)).isZero();
        assertThat(from(0)).isEqualTo(1);

        // when
        record();
        producersExpire();

        // then
        assertThat(from(end() - 2)).isEqualTo(1);
    }

    @Test
    void shouldCountTheFirstRecordThatRetentionLeft() {
        // given: a copy that begins at the log start marks the epoch there
        leaderChanges();
        record();
        record();
        record();
        logStart = 2;
        epochs.set(0, new EpochOffset(epoch, logStart, 0));

        // then
        assertThat(from(0)).isEqualTo(2);
    }

    @Test
    void shouldCountNothingWhereOnlyControlRecordsAreLeft() {
        // given
        leaderChanges();
        record();
        leaderChanges();
        logStart = 2;
        epochs.remove(0);

        // then
        assertThat(from(0)).isZero();
    }

    @Test
    void shouldNotCountTheGapsOfACopy() {
        // given
        leaderChanges();
        copy(1, 2);
        copy(4);
        leaderChanges();
        copy(3_000_000, 3_000_001);
        record();

        // then
        assertThat(from(0)).isEqualTo(6);
        assertThat(from(3)).isEqualTo(4);
        assertThat(from(2_000_000)).isEqualTo(3);
        assertThat(from(3_000_001)).isEqualTo(2);
    }

    @Test
    void shouldCountOnlyTheRecordsOfASparseBatchInACompactedCopy() {
        // given: no gap hints at the holes
        compacted = true;
        leaderChanges();
        copy(1);
        copy(2, 3, 4, 4_000, 5_000);

        // then
        assertThat(from(0)).isEqualTo(6);
        assertThat(from(4)).isEqualTo(3);
        assertThat(from(5)).isEqualTo(2);
        assertThat(from(5_000)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldCountAGrowingCopyFromAnyOffsetInAnyOrder(long seed) {
        var random = new Random(seed);
        compacted = true;
        leaderChanges();
        for (int round = 0; round < 300; round++) {
            long first = end() + (random.nextBoolean() ? 0 : random.nextInt(50));
            copy(LongStream.iterate(first, offset -> offset + 1 + random.nextInt(3))
                    .limit(1 + random.nextInt(20))
                    .toArray());
            if (random.nextInt(20) == 0) {
                leaderChanges();
            }
            long offset = random.nextLong(end());

            assertThat(from(offset))
                    .as("from %s", offset)
                    .isEqualTo(copied.tailSet(offset).size());
        }
    }

    @Test
    void shouldContinueALimitedScanAtTheNextCount() {
        // given: several spans
        compacted = true;
        holes = new CopyHoles(1, CopyHoles.SPAN_BYTES, Long.MAX_VALUE);
        leaderChanges();
        for (int batch = 0; batch < 600; batch++) {
            copy(end(), end() + 9);
        }
        commit();

        // when
        List<Long> counts = Stream.generate(() -> from(0, tracker)).limit(10).toList();

        // then
        assertThat(counts).isSortedAccordingTo(Comparator.reverseOrder()).endsWith(1_200L);
        assertThat(counts.get(0)).isGreaterThan(1_200);
    }

    /** By a tracker that saw every batch; that of a broker that starts on this log must agree. */
    private long from(long offset) {
        commit();
        LayoutTracker recovered = new LayoutTracker(store, LOG);
        recovered.recover(logStart, end, epochs);
        long records = from(offset, tracker);
        assertThat(from(offset, recovered)).isEqualTo(records);
        return records;
    }

    private long from(long offset, LayoutTracker by) {
        return RecordCount.from(
                offset,
                new LogicalLog(store, LOG, by.layout(logStart, false)),
                new EpochHistory(epochs),
                holes,
                compacted);
    }

    private void commit() {
        store.write(new LogChanges().state(LOG, new LogState(logStart, end, end)));
        tracker.committed(end);
    }

    /** Appends one batch with records at these offsets, after gaps up to the first, as a restore does. */
    private void copy(long... offsets) {
        while (end < offsets[0]) {
            append(CopiedBatches.gap(end, offsets[0], SEED));
        }
        var original = new KafkaBatchBuilder(SEED, offsets[0]);
        for (long offset : offsets) {
            var single = new BatchBuilder(SEED);
            single.add(new byte[1], new byte[1_000], 1_000);
            RecordBatch batch = single.build();
            batch.stamp(offset, epoch, 2_000);
            try (RecordWalk walk = RecordWalk.of(batch)) {
                assertThat(walk.next()).isTrue();
                original.add(walk);
            }
            copied.add(offset);
        }
        append(CopiedBatches.copy(original.build(), SEED));
    }

    private long end() {
        return end;
    }

    private void leaderChanges() {
        epoch++;
        epochs.add(new EpochOffset(epoch, end(), 0));
        append(ControlRecords.epochStart(SEED, new ControlRecords.EpochStart(1, 1), 1_000));
    }

    private void producersExpire() {
        append(ControlRecords.producerExpiry(SEED, new ControlRecords.ProducerExpiry(5), 1_000));
    }

    private void record() {
        var batch = new BatchBuilder(SEED);
        batch.add(new byte[0], new byte[100], 1_000);
        append(batch.build());
    }

    private void append(RecordBatch batch) {
        batch.stamp(end(), epoch, 2_000);
        LogChanges changes = end == 0 ? new LogChanges().create(LOG, SEED) : new LogChanges();
        store.write(changes.append(LOG, batch, 0));
        tracker.appended(batch);
        end = batch.nextOffset();
    }
}
