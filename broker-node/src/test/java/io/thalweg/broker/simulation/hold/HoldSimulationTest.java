package io.thalweg.broker.simulation.hold;

import io.thalweg.broker.simulation.coordinator.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the {@link HoldSimulation}. {@link Seeds} describes the options. */
@Tag("simulator")
final class HoldSimulationTest {

    @Test
    void shouldKeepUnreadRecordsUntilTheDiskFillsOrTheGroupIsAbandoned() {
        HoldSimulation.seeds().explore(60, HoldSimulation.Situation.values());
    }
}
