package io.thalweg.broker.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WideGapTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 3);

    @Test
    void shouldBeAValidControlBatchOfBoundedLength() {
        RecordBatch gap = CopiedBatches.wideGap(7, Long.MAX_VALUE, SEED, 99);

        assertThat(BatchValidator.validateStored(gap, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(gap.isControl() && gap.isCopy() && CopiedBatches.isContent(gap))
                .isTrue();
        assertThat(gap.baseOffset()).isEqualTo(7);
        assertThat(gap.nextOffset()).isEqualTo(7 + (1L << 30));
    }

    @Test
    void shouldGiveClientsWithoutKafkaRecordsOnlyNarrowGaps() {
        RecordBatch gap = CopiedBatches.wideGap(7, 3_000_000, SEED, 99);
        var conversion = new NativeConversion(SEED, 0, 1 << 20, gap.length());

        conversion.add(gap);

        assertThat(conversion.nextOffset()).isEqualTo(3_000_000);
        assertThat(RecordBatches.of(conversion.batches()))
                .hasSize(3)
                .allMatch(batch -> batch.isControl() && !batch.hasKafkaRecords());
    }
}
