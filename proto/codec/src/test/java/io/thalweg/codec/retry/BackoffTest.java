package io.thalweg.codec.retry;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BackoffTest {
    @Test
    void shouldDoubleUpToTheLimitAndStartAgainAfterAReset() {
        Backoff.Series delays = Backoff.CLIENT_MILLIS.series();

        assertThat(Stream.generate(delays::next).limit(9))
                .containsExactly(10L, 20L, 40L, 80L, 160L, 320L, 640L, 1_000L, 1_000L);
        delays.reset();
        assertThat(delays.next()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,100", "5,0", "7,3", "5,10", "5,11", "5,9", "1,9223372036854775807", "3,9223372036854775807"})
    void shouldMatchExactArithmeticAfterAnyNumberOfFailures(long first, long max) {
        Backoff backoff = new Backoff(first, max);
        Backoff.Series delays = backoff.series();

        for (int failures = 0; failures < 130; failures++) {
            long expected = BigInteger.valueOf(first)
                    .shiftLeft(failures)
                    .min(BigInteger.valueOf(max))
                    .longValueExact();
            assertThat(backoff.delay(failures)).isEqualTo(expected);
            assertThat(delays.next()).isEqualTo(expected);
        }
        assertThat(backoff.delay(-1)).isEqualTo(backoff.delay(0));
    }
}
