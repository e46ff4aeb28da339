package io.thalweg.broker.simulation.combined;

import io.thalweg.broker.simulation.coordinator.CoordinatorSituation;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.share.TopicChange;
import io.thalweg.harness.Slow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Groups, transactions and a queue share one coordinator partition, while an administrator changes the queue and its
 * topics. Each feature keeps its invariants. {@link Seeds} describes the options.
 */
@Tag("simulator")
final class CombinedSimulationTest {
    private final Seeds seeds = CombinedSimulation.seeds();

    @Test
    @Slow
    void shouldKeepEveryInvariantOfEveryFeature() {
        seeds.explore(75, CoordinatorSituation.values(), TopicChange.values());
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        seeds.expectRepeatable();
    }
}
