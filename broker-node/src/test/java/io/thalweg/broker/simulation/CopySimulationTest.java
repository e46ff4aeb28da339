package io.thalweg.broker.simulation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds with copied batches and gaps. {@code -Dthalweg.copying.seeds=N} runs that many. */
@Tag("simulator")
final class CopySimulationTest {

    private static final int SEEDS = Integer.getInteger("thalweg.copying.seeds", Math.max(25, Simulation.scaled(25)));

    @Test
    void shouldKeepEveryInvariant() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            RuntimeException failure = Simulation.runCopying(seed, false).failure();
            if (failure != null) {
                System.out.println(Simulation.runCopying(seed, true).trace());
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }
}
