package io.thalweg.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.share.StateCopies.Run;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class StateCopiesTest {
    private static final int OFFSETS = 4 * DeferredBlock.OFFSETS;
    private static final List<Run> SAME = List.of(new Run(0, Long.MAX_VALUE, 0));

    @Test
    void shouldKeepExactlyTheUnfinishedRecordsWhereverTheyMove() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            SavedState state = random(random);
            int split = 1 + random.nextInt((int) state.readPosition());
            int shift = random.nextInt(300);
            int end = random.nextInt((int) state.readPosition() + shift + 1);
            var expected = new BitSet();
            open(state).stream().forEach(offset -> expected.set(offset < split ? offset : offset + shift));
            expected.set(end, OFFSETS);

            SavedState moved = StateCopies.relocate(
                    SavedState.decode(state.encode()),
                    List.of(new Run(0, split, 0), new Run(split, OFFSETS, shift)),
                    end);

            assertOpen(moved, expected.get(0, OFFSETS));
        }
    }

    @Test
    void shouldFinishWhatEitherStateHasFinished() {
        for (int seed = 0; seed < 50; seed++) {
            var random = new Random(seed);
            SavedState present = random(random);
            SavedState imported = random(random);
            BitSet expected = open(present);
            expected.and(open(imported));

            StateCopies.Merged merged = StateCopies.merge(present, imported);

            assertOpen(merged.state(), expected);
            assertThat(merged.ahead()).isEqualTo(!expected.equals(open(imported)));
            assertThat(StateCopies.merge(present, merged.state()).ahead()).isFalse();
        }
    }

    @Test
    void shouldRejectDamageOrReturnAReadableState() {
        var random = new Random(1);
        byte[] good = random(random).encode();
        int rejected = 0;
        for (int round = 0; round < 500; round++) {
            byte[] bad = good.clone();
            bad[random.nextInt(bad.length)] = (byte) random.nextInt();
            SavedState state;
            try {
                state = StateCopies.relocate(SavedState.decode(bad), SAME, OFFSETS - 1);
            } catch (ShareException e) {
                rejected++;
                continue;
            }
            assertOpen(state, open(state));
        }
        assertThat(rejected).isPositive();
        assertThatThrownBy(() -> StateCopies.relocate(SavedState.at(9), List.of(new Run(0, 5, 2), new Run(5, 9, 0)), 9))
                .hasMessageContaining("overlap");
    }

    @Test
    void shouldCarryTenMillionScheduledJobsInASmallMessage() {
        Map<Long, byte[]> pages = new TreeMap<>();
        long end = 2_500L * DeferredBlock.OFFSETS;
        for (long base = 0; base < end; base += DeferredBlock.OFFSETS) {
            DeferredBlock block = StateCopies.emptyBlock(base);
            block.bits.set(0, DeferredBlock.OFFSETS);
            pages.put(DeferredBlock.pageOf(base), block.encode(false));
        }
        var state = new SavedState(0, end, 0, end, pages);

        SavedState copy =
                StateCopies.merge(state, StateCopies.relocate(state, SAME, end)).state();

        assertThat(copy.unfinished()).isEqualTo(end);
        assertThat(copy.encode().length).isLessThan(100_000);
    }

    @Test
    void shouldNotMakeAJobDueThatOutlastsTheRetention() {
        var dying = new SavedState(0, 1, 0, 1, Map.of(0L, new byte[] {1, 0, 0, 4, 100, 2}));

        assertThat(StateCopies.ranges(StateCopies.relocate(dying, SAME, 1), 0).get(0).state)
                .isEqualTo(UnfinishedRange.State.SCHEDULED);
    }

    private static void assertOpen(SavedState state, BitSet expected) {
        assertThat(open(state)).isEqualTo(expected);
        assertThat(state.startOffset()).isEqualTo(expected.nextSetBit(0));
        assertThat(state.unfinished())
                .isEqualTo(expected.get(0, (int) state.readPosition()).cardinality());
    }

    private static BitSet open(SavedState state) {
        var open = new BitSet();
        IntStream.iterate(0, base -> base < OFFSETS, base -> base + DeferredBlock.OFFSETS)
                .forEach(base -> StateCopies.openBits(state, base).stream().forEach(bit -> open.set(base + bit)));
        return open;
    }

    /** Stretches of finished, waiting and deferred records. */
    private static SavedState random(Random random) {
        long end = 2_000L + random.nextInt(10_000);
        var ranges = new UnfinishedRanges();
        Map<Long, DeferredBlock> blocks = new TreeMap<>();
        Map<Long, byte[]> pages = new TreeMap<>();
        long unfinished = 0;
        long first = 0;
        while (first < end) {
            long last = Math.min(first + random.nextInt(90), SharePages.lastOffsetOfPage(first));
            int kind = first == 0 ? 1 : random.nextInt(3);
            if (kind == 1) {
                var range = new UnfinishedRange(first, last, 5);
                range.deliveries = random.nextInt(3);
                ranges.add(range);
                pages.put(SharePages.pageOf(first), SharePages.encode(SharePages.pageOf(first), ranges));
            } else if (kind == 2) {
                DeferredBlock block = blocks.computeIfAbsent(DeferredBlock.baseOf(first), StateCopies::emptyBlock);
                block.bits.set((int) (first - block.base), (int) (last + 1 - block.base));
                pages.put(DeferredBlock.pageOf(first), block.encode(false));
            }
            unfinished += kind == 0 ? 0 : last + 1 - first;
            first = last + 1;
        }
        return new SavedState(0, first, 0, unfinished, pages);
    }
}
