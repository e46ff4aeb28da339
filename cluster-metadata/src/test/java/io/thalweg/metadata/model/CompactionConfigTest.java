package io.thalweg.metadata.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CompactionConfigTest {

    /** Voters of different releases compare digests of this text. */
    @ParameterizedTest
    @ValueSource(strings = {"0", "1", "0.5", "0.000001", "0.00001", "0.01", "0.100001", "0.999999"})
    void shouldWriteARatioWithoutAnExponentOrTrailingZeros(String text) {
        assertThat(CompactionConfig.ratioText(Double.parseDouble(text))).isEqualTo(text);
    }
}
