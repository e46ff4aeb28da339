package io.thalweg.client.internal.runtime.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReplicaChoiceTest {
    private final ReplicaChoice choice = new ReplicaChoice("a");

    @Test
    void shouldWaitLongerAfterEachFailureUntilAFollowerHasServedForAMinute() {
        assertThat(IntStream.range(0, 8).mapToObj(failure -> failAfterSeconds(1)))
                .containsExactly(1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 32_000L, 60_000L, 60_000L);

        assertThat(failAfterSeconds(60)).isEqualTo(1_000);
    }

    private long failAfterSeconds(long seconds) {
        choice.redirected(2, 0);
        long millis = choice.followerFailed(TimeUnit.SECONDS.toNanos(seconds));
        assertThat(choice.requestedRack()).isEmpty();
        choice.endFallback();
        assertThat(choice.requestedRack()).isEqualTo("a");
        return millis;
    }
}
