package io.thalweg.broker.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import org.junit.jupiter.api.Test;

final class TierEstimatesTest {
    @Test
    void shouldCountTheRecordsAfterSkippedOffsets() {
        long end = LostNumbers.MIN_OFFSETS + 1_000;
        var segment = new TierSegment(
                1,
                1,
                0,
                end,
                new TierSegment.Layout(1, 1, 0, 1, 0, TierSegment.Link.NONE),
                new TierSegment.Times(0, 0, 0),
                new TierSegment.Totals(1, 0, 1_000, 0));
        TierRoot root = TierRoot.NONE.next(segment, segment, end, 0);

        assertThat(TierEstimates.recordsFrom(root, end - 700)).isEqualTo(700);
        assertThat(TierEstimates.recordsFrom(root, 1)).isEqualTo(1_000);
    }
}
