package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The cluster simulation with a {@link SimQuorumLoss}. {@code -Dthalweg.quorum.seed=N} repeats one seed and prints its
 * trace; {@code -Dthalweg.quorum.seeds=N} runs that many.
 */
@Tag("simulator")
final class QuorumLossSimulationTest {
    private static final int SEEDS = 20;

    @Test
    void shouldRecoverAfterRetentionHasOvertakenAnInterruptedUpload() {
        assertThat(Simulation.runLosingQuorum(249, false).failure()).isNull();
    }

    @Test
    void shouldContinueFromOneSurvivorWithOutdatedMetadata() {
        Long only = Long.getLong("thalweg.quorum.seed");
        int seeds = only == null ? Integer.getInteger("thalweg.quorum.seeds", Simulation.scaled(SEEDS)) : 1;
        Map<Long, RuntimeException> failures = new ConcurrentSkipListMap<>();
        RareEvents.ofSeeds(only == null ? 1 : only, seeds, seed -> {
            Simulation.Result result = Simulation.runLosingQuorum(seed, only != null);
            System.out.print(result.trace());
            if (result.failure() != null) {
                System.out.println("quorum seed " + seed + ": " + result.failure());
                failures.put(seed, result.failure());
            }
            return result.rare();
        });
        failures.forEach((seed, failure) -> fail("repeat with -Dthalweg.quorum.seed=" + seed, failure));
    }
}
