package io.thalweg.broker.runtime.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CleaningRoomTest {

    /** The log has twice its compacted size, and the store keeps 12% garbage and a journal of 256 MiB. */
    @ParameterizedTest
    @ValueSource(longs = {1, 10, 200})
    void shouldFitTheSurvivorsOnADiskOfTheDocumentedSize(long compactedGibibytes) {
        long compacted = compactedGibibytes << 30;
        long disk = 3 * compacted * 100 / 85 + (1L << 30);
        long used = 2 * compacted * 112 / 100 + (256L << 20);

        assertThat(CleanedPartition.roomIn(disk - used)).isGreaterThan(compacted);
    }
}
