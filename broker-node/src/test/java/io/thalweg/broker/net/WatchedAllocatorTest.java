package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WatchedAllocatorTest {
    private final OutOfMemoryError error = new OutOfMemoryError("Cannot reserve 2097152 bytes of direct buffer memory");
    private final List<Throwable> fatal = new ArrayList<>();
    private long now;
    private final WatchedAllocator memory = new WatchedAllocator(() -> now, fatal::add);

    @Test
    void shouldGiveMemory() {
        ByteBuf buffer = memory.directBuffer(1_000);
        assertThat(buffer.isDirect()).isTrue();
        buffer.release();
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldOutliveAMomentWithoutMemoryAsOftenAsItComes() {
        for (int time = 0; time < 100; time++) {
            memory.refused(error);
            now += WatchedAllocator.CALM_NANOS / 2;
            memory.refused(error);
            now += WatchedAllocator.CALM_NANOS + 1;
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldEndABrokerThatGetsNoMemoryForLong() {
        while (now < WatchedAllocator.PATIENCE_NANOS) {
            memory.refused(error);
            assertThat(fatal).isEmpty();
            now += WatchedAllocator.PATIENCE_NANOS / 20;
        }
        memory.refused(error);
        assertThat(fatal).containsExactly(error);
    }

    /** Full arenas refuse some connections while others are served; to end would move the load to the next broker. */
    @Test
    void shouldOutliveRefusalsWhileOthersGetMemory() {
        for (int time = 0; time < 100; time++) {
            memory.refused(error);
            now += WatchedAllocator.CALM_NANOS / 2;
            memory.directBuffer(16_384).release();
        }
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldNotTakeCrumbsForMemory() {
        for (long start = now; now - start <= WatchedAllocator.PATIENCE_NANOS; now += WatchedAllocator.CALM_NANOS / 2) {
            memory.refused(error);
            memory.directBuffer(64).release();
        }
        memory.refused(error);
        assertThat(fatal).contains(error);
    }
}
