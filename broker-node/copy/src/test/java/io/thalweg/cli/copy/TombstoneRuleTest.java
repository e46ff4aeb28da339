package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TombstoneRuleTest {
    private static final long SYNCED = 1_790_000_000_000L;

    @ParameterizedTest
    @CsvSource({"PT1S, PT0.5S", "PT30M, PT15M", "PT1H, PT45M", "P1D, PT23H45M", "P7D, P6DT23H45M"})
    void shouldEndTheWindowBeforeTheRetentionInBothDirectionsOfTheClock(Duration retention, Duration window) {
        for (int sign : new int[] {1, -1}) {
            long end = SYNCED + sign * window.toMillis();

            assertThat(TombstoneRule.mayHaveExpired(SYNCED, end - sign, retention.toMillis()))
                    .isFalse();
            assertThat(TombstoneRule.mayHaveExpired(SYNCED, end, retention.toMillis()))
                    .isTrue();
        }
    }

    @Test
    void shouldHaveNoWindowWithoutARetention() {
        assertThat(TombstoneRule.mayHaveExpired(SYNCED, SYNCED, 0)).isTrue();
    }

    @Test
    void shouldNeverExpireWithoutALimit() {
        assertThat(TombstoneRule.mayHaveExpired(0, SYNCED, -1)).isFalse();
        assertThat(TombstoneRule.mayHaveExpired(0, SYNCED, Long.MAX_VALUE)).isFalse();
    }
}
