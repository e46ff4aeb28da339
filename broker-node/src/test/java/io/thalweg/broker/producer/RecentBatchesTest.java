package io.thalweg.broker.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class RecentBatchesTest {
    private final Random random = new Random(1);

    @Test
    void shouldDecodeTheSameStateFromEveryStoredFormat() {
        for (int round = 0; round < 2_000; round++) {
            ProducerState state = anyState(round % 2 == 0);

            for (ProducerRow row : List.of(ProducerRow.stored(7, state), ProducerRow.put(7, state))) {
                assertThat(ProducerRow.decodeStored(Objects.requireNonNull(row.value())))
                        .isEqualTo(state);
            }
        }
    }

    @Test
    void shouldKeepTheLastBatches() {
        List<SequencedBatch> all = new ArrayList<>();
        RecentBatches recent = RecentBatches.of(5, all);
        for (int count = 1; count < 500; count++) {
            SequencedBatch batch =
                    new SequencedBatch(5, anyNumber(), anyNumber(), anyNumber(), anyNumber(), anyNumber(), anyNumber());
            all.add(batch);

            recent = recent.with(batch);

            List<SequencedBatch> expected = all.subList(Math.max(0, count - ProducerState.REMEMBERED), count);
            assertThat(recent).isEqualTo(expected).containsExactlyElementsOf(expected);
            assertThat(RecentBatches.of(5, expected).encoded()).isEqualTo(recent.encoded());
        }
    }

    private ProducerState anyState(boolean transactional) {
        int epoch = random.nextInt(Integer.MAX_VALUE);
        List<SequencedBatch> batches = new ArrayList<>();
        for (int left = random.nextInt(transactional ? 0 : 1, ProducerState.REMEMBERED + 1); left > 0; left--) {
            long first = anyNumber() >>> 2;
            batches.add(new SequencedBatch(
                    epoch,
                    first,
                    first + random.nextInt(1 << 20),
                    anyNumber(),
                    anyNumber(),
                    anyNumber(),
                    transactional ? anyNumber() : 0));
        }
        return new ProducerState(
                epoch,
                batches,
                transactional
                        ? new ProducerState.Ended(1 + (anyNumber() >>> 2), anyNumber())
                        : ProducerState.Ended.NONE);
    }

    private long anyNumber() {
        return random.nextLong() >> random.nextInt(Long.SIZE);
    }
}
