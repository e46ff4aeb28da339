package io.thalweg.client.api.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryTest {
    private final Exception failure = new IllegalStateException(new IOException());

    @Test
    void shouldDoubleTheDelayUpToTheMaximumUntilNoAttemptIsLeft() {
        Retry retry = Retry.backoff(5, Duration.ofMillis(100)).maxDelay(Duration.ofMillis(500));

        assertThat(IntStream.rangeClosed(1, 5)
                        .mapToObj(attempt -> retry.delayAfter(attempt, failure)
                                .map(Duration::toMillis)
                                .orElse(-1L)))
                .containsExactly(100L, 200L, 400L, 500L, -1L);
    }

    @ParameterizedTest
    @CsvSource({"100, 30000, 11", "1000, 30000, 7", "100, 1000, 64", "20000, 30000, 5", "0, 30000, 5", "1, 1, 1000"})
    void shouldDeriveTheAttemptsThatOutlastAMinute(long firstMillis, long maxMillis, int attempts) {
        Retry retry = Retry.backoff(Duration.ofMillis(firstMillis)).maxDelay(Duration.ofMillis(maxMillis));

        assertThat(retry.unless(IOException.class).maxAttempts()).isEqualTo(attempts);
    }

    @Test
    void shouldNotOverflow() {
        Duration longest = Duration.ofSeconds(Long.MAX_VALUE);

        assertThat(Retry.forever(Duration.ofNanos(1)).maxDelay(longest).delayAfter(2_000_000_000, failure))
                .contains(longest);
    }

    @Test
    void shouldGiveUpAtANonRetriableCause() {
        assertThat(Retry.forever(Duration.ZERO).unless(IOException.class).delayAfter(1, failure))
                .isEmpty();
    }
}
