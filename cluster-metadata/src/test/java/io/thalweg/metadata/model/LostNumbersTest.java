package io.thalweg.metadata.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LostNumbersTest {
    @ParameterizedTest
    @ValueSource(strings = {"PT0S", "PT20S", "PT23H59M30S", "P30D", "P1000D"})
    void shouldSkipWhatAnEarlierSuccessorHasIssuedInAMinute(Duration age) {
        var first = new LostNumbers(age.toMillis());
        var second = new LostNumbers(age.plusMinutes(1).toMillis());

        assertThat(second.offsets() - first.offsets()).isGreaterThanOrEqualTo(6_000_000);
        assertThat(second.highestSchemaId(7) - first.highestSchemaId(7)).isEqualTo(60);
        assertThat(second.highestSchemaVersion(7) - first.highestSchemaVersion(7))
                .isEqualTo(60);
    }

    @Test
    void shouldCoverADayAtThePeakRate() {
        assertThat(new LostNumbers(Duration.ofDays(1).toMillis()).offsets()).isGreaterThan(86_400L * 1_000_000);
    }

    @Test
    void shouldBoundTheRangesIfAClockIsWrong() {
        assertThat(new LostNumbers(-5_000_000).offsets()).isEqualTo(LostNumbers.MIN_OFFSETS);
        var ancient = new LostNumbers(Long.MAX_VALUE).withUnknownLag();
        assertThat(ancient.offsets()).isBetween(LostNumbers.MIN_OFFSETS, 1L << 45);
        assertThat(ancient.highestSchemaId(Integer.MAX_VALUE - 10)).isEqualTo(Integer.MAX_VALUE - 5);
    }
}
