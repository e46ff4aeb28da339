package io.thalweg.broker.runtime.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.runtime.loop.LoopClock;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CollectionPaceTest {
    private long nanos;
    private final CollectionPace pace = new CollectionPace(
            new LoopClock(() -> 0, () -> nanos),
            TimeUnit.SECONDS.toNanos(30),
            log -> ReclaimControl.Retention.UNLIMITED);

    @Test
    void shouldRestThreeTimesAsLongAsItWorkedBesideWriters() {
        pace.beginPass();
        nanos += TimeUnit.MILLISECONDS.toNanos(20);
        long before = System.nanoTime();

        assertThat(pace.betweenSteps(true)).isTrue();

        assertThat(System.nanoTime() - before).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(60));
    }

    @Test
    void shouldEndAPassWhenStopped() {
        pace.beginPass();
        pace.stop();
        assertThat(pace.betweenSteps(false)).isFalse();
        nanos += TimeUnit.HOURS.toNanos(1);
        assertThat(pace.betweenSteps(true)).isFalse();
    }

    @Test
    void shouldBeginNoJobAfterTheInterval() {
        pace.beginPass();
        assertThat(pace.hasTimeLeft()).isTrue();
        nanos += TimeUnit.SECONDS.toNanos(30);
        assertThat(pace.hasTimeLeft()).isFalse();
    }
}
