package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeds of the simulation with cleanings, trims, unbounded losses and recoveries. {@code -Dthalweg.compacting.seed=N}
 * repeats one seed and prints its trace; {@code -Dthalweg.compacting.seeds=N} runs that many.
 */
@Tag("simulator")
final class CompactionSimulationTest {
    private static final int SEEDS = 300;

    @Test
    void shouldKeepEveryKeyInThePartitionOrInQuarantine() {
        Long only = Long.getLong("thalweg.compacting.seed");
        if (only != null) {
            Simulation.Result result = Simulation.runCompacting(only, true);
            System.out.println(result.trace());
            check(result);
            return;
        }
        long first = Long.getLong("thalweg.compacting.first", 1);
        int seeds = Integer.getInteger("thalweg.compacting.seeds", Simulation.scaled(SEEDS));
        RareEvents rare = RareEvents.ofSeeds(first, seeds, seed -> {
            Simulation.Result result = Simulation.runCompacting(seed, false);
            check(result);
            return result.rare();
        });
        System.out.println(seeds + " compacting seeds from " + first + ": " + rare.counts());
        if (seeds >= SEEDS) {
            Set<RareEvents.Kind> expected = EnumSet.allOf(RareEvents.Kind.class);
            expected.removeIf(kind -> !kind.needsCompaction());
            assertThat(rare.counts().keySet()).containsAll(expected);
        }
    }

    /** A follower that was reset in an epoch that the next leader lacked received the same Diverged for ever. */
    @Test
    void shouldLetAnEmptyLogOfAnUnknownEpochFollowAgain() {
        check(Simulation.runCompacting(351, false));
        check(Simulation.runCompacting(1_179, false));
    }

    private static void check(Simulation.Result result) {
        if (result.failure() != null) {
            fail(
                    "seed " + result.seed() + " after " + result.events()
                            + " events; repeat with -Dthalweg.compacting.seed=" + result.seed(),
                    result.failure());
        }
    }
}
