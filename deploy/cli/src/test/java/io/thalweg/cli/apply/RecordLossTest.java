package io.thalweg.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RecordLossTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            retention.ms | 30d |
            retention.ms | -1 | 30d
            retention.bytes | | 1GiB
            delete.retention.ms | -1 | 2d
            min.compaction.lag.ms | 1h |
            max.compaction.lag.ms | 3d | 2h
            cleanup.policy | compact | compact,delete
            cleanup.policy | | compact,delete
            """)
    void shouldLoseRecordsInOneDirectionOnly(String key, @Nullable String more, @Nullable String fewer) {
        assertThat(RecordLoss.isPossible(key, more, fewer)).isTrue();
        assertThat(RecordLoss.isPossible(key, fewer, more)).isFalse();
        assertThat(RecordLoss.isPossible(key, more, "invalid")).isFalse();
    }
}
