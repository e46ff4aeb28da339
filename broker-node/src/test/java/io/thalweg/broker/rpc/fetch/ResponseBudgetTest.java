package io.thalweg.broker.rpc.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ResponseBudgetTest {

    private static final int MIB = 1 << 20;

    private final ResponseBudget budget = new ResponseBudget(12L * MIB);
    private final List<String> events = new ArrayList<>();
    private final ResponseBudget.Account stalled = budget.open(consumer -> events.add("evicted"));
    private final ResponseBudget.Account healthy = budget.open(consumer -> events.add("evicted the wrong one"));

    private void wake() {
        events.add("woken");
    }

    @Test
    void shouldKeepTheLastMemoryForSmallResponses() {
        stalled.add(8L * MIB);
        assertThat(stalled.admits(1, this::wake)).isFalse();
        assertThat(healthy.admits(MIB, this::wake)).isFalse();
        assertThat(healthy.admits(healthy.portion(MIB), this::wake)).isTrue();

        stalled.add(2L * MIB);
        assertThat(healthy.admits(healthy.portion(MIB), this::wake)).isFalse();
        assertThat(healthy.admits(1_000, this::wake)).isTrue();

        stalled.add(MIB);
        assertThat(healthy.admits(1, this::wake)).isFalse();
    }

    @Test
    void shouldWakeAFetchAsSoonAsItsConnectionHasDrained() {
        stalled.add(4L * MIB);
        healthy.add(MIB);
        assertThat(healthy.admits(MIB, this::wake)).isFalse();

        healthy.add(-MIB);

        assertThat(events).containsExactly("woken");
    }

    @Test
    void shouldKeepAConnectionThatTakesALargeResponseSlowly() {
        healthy.checkProgressWith(healthy::onPartialWrite);
        healthy.add(8L * MIB);

        IntStream.range(0, 2 * ResponseBudget.STALL_TICKS).forEach(tick -> budget.tick());

        assertThat(events).isEmpty();
    }

    @Test
    void shouldEvictNobodyWhileThereIsMemory() {
        stalled.add(3L * MIB);

        IntStream.range(0, 2 * ResponseBudget.STALL_TICKS).forEach(tick -> budget.tick());

        assertThat(events).isEmpty();
    }

    @Test
    void shouldEvictAStalledConnectionButNotASlowOne() {
        stalled.add(8L * MIB);
        healthy.add(MIB);
        assertThat(healthy.admits(MIB, this::wake)).isFalse();

        for (int tick = 0; tick <= ResponseBudget.STALL_TICKS_WHEN_FULL; tick++) {
            assertThat(events).isEmpty();
            healthy.add(-ResponseBudget.SMALL_BYTES);
            stalled.add(-100);
            budget.tick();
        }
        stalled.close();
        stalled.add(MIB);
        budget.tick();

        assertThat(events).containsExactly("evicted", "woken");
        assertThat(budget.heldBytes()).isBetween(1L, (long) MIB);
    }
}
