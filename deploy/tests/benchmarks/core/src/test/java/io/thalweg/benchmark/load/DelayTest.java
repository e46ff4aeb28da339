package io.thalweg.benchmark.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class DelayTest {
    @Test
    void shouldReturnTheValueOfOneDelayEarlier() {
        Delay delay = new Delay(30);

        assertThat(delay.advance(0, 5)).isZero();
        assertThat(delay.advance(10, 7)).isZero();
        assertThat(delay.advance(29, 8)).isZero();
        assertThat(delay.advance(30, 9)).isEqualTo(5);
        assertThat(delay.advance(59, 20)).isEqualTo(8);
    }
}
