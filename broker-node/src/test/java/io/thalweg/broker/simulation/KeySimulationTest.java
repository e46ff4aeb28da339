package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds of the simulation with {@link SimKeys}. {@code -Dthalweg.keys.seed=N} repeats one, and prints its trace. */
@Tag("simulator")
final class KeySimulationTest {
    static final int SEEDS = 60;

    @Test
    void shouldMatchAScanOfTheLogInEveryRead() {
        Long only = Long.getLong("thalweg.keys.seed");
        Set<SimKeys.Event> seen = ConcurrentHashMap.newKeySet();
        int seeds = only != null ? 1 : Simulation.scaled(SEEDS);
        RareEvents rare = RareEvents.ofSeeds(only != null ? only : 1, seeds, seed -> {
            Simulation.Result result = run(seed, only != null, seen);
            System.out.print(only != null ? result.trace() : "");
            if (result.failure() != null) {
                fail("seed " + seed + "; repeat with -Dthalweg.keys.seed=" + seed, result.failure());
            }
            return result.rare();
        });

        if (seeds >= SEEDS) {
            assertThat(seen).containsExactlyInAnyOrder(SimKeys.Event.values());
            assertThat(rare.counts())
                    .containsKeys(
                            RareEvents.Kind.CLEANED, RareEvents.Kind.TRIMMED, RareEvents.Kind.CUT_BELOW_WATERMARK);
        }
    }

    static Simulation.Result run(long seed, boolean tracing, Set<SimKeys.Event> seen) {
        return Simulation.runIndexing(seed, tracing, simulation -> new SimKeys(simulation, seen)::checkRecovery);
    }
}
