package io.thalweg.broker.simulation.share;

import io.thalweg.broker.simulation.coordinator.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Share groups keep Q1 to Q5, L6 and L7. {@link Seeds} describes the options. */
@Tag("simulator")
final class ShareSimulationTest {
    private final Seeds seeds = ShareSimulation.seeds();

    @Test
    void shouldKeepEveryInvariantUnderFaults() {
        seeds.explore(200, Situation.values());
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        seeds.expectRepeatable();
    }
}
