package io.thalweg.broker.kafka.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class HeldBytesTest {

    private final AtomicLong nanos = new AtomicLong();
    private final HeldBytes memory = new HeldBytes(100, nanos::get);
    private final List<String> evicted = new ArrayList<>();
    private final HeldBytes.Holder first = () -> evicted.add("first");
    private final HeldBytes.Holder second = () -> evicted.add("second");
    private final HeldBytes.Holder third = () -> evicted.add("third");

    @Test
    void shouldEvictWhoHasHeldLongestThoughItGrewSince() {
        memory.set(first, 10);
        memory.set(second, 40);
        memory.set(first, 30);

        memory.set(third, 40);

        assertThat(evicted).containsExactly("first");
        assertThat(memory.held()).isEqualTo(80);
    }

    @Test
    void shouldCountTheAgeAnewAfterAllWasGivenBack() {
        memory.set(first, 30);
        memory.set(second, 40);
        memory.set(first, 0);
        memory.set(first, 30);

        memory.set(third, 40);

        assertThat(evicted).containsExactly("second");
    }

    @Test
    void shouldMakeRoomOnlyAtTheCostOfThoseThatStall() {
        memory.set(first, 30);
        nanos.set(HeldBytes.PATIENCE_NANOS - 1);
        memory.set(second, 30);
        assertThat(memory.room()).isNegative();
        assertThat(evicted).isEmpty();

        nanos.incrementAndGet();

        assertThat(memory.room()).isEqualTo(20);
        assertThat(evicted).containsExactly("first");
    }
}
