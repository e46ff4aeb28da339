package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Seeds of the simulation in which more is lost than the promise covers, and partitions are recovered, some too early.
 * {@code -Dthalweg.recovering.seed=N} repeats one seed and prints its trace; {@code -Dthalweg.recovering.seeds=N} runs
 * that many.
 */
@Tag("simulator")
final class RecoverySimulationTest {
    /** They include a seed that catches each mutant of this simulation. */
    private static final int SEEDS = 900;

    @Test
    void shouldLoseNothingButWhatARecoveryDeclaresLostAndKeepThatInQuarantine() {
        Long only = Long.getLong("thalweg.recovering.seed");
        if (only != null) {
            Simulation.Result result = Simulation.runRecovering(only, true);
            System.out.println(result.trace());
            check(result);
            return;
        }
        long first = Long.getLong("thalweg.recovering.first", 1);
        int seeds = Integer.getInteger("thalweg.recovering.seeds", Simulation.scaled(SEEDS));
        RareEvents rare = RareEvents.ofSeeds(first, seeds, seed -> {
            Simulation.Result result = Simulation.runRecovering(seed, false);
            check(result);
            return result.rare();
        });
        System.out.println(seeds + " recovering seeds from " + first + ": " + rare.counts());
        if (seeds >= SEEDS) {
            Set<RareEvents.Kind> expected = EnumSet.allOf(RareEvents.Kind.class);
            expected.removeIf(kind -> !kind.needsRecovery());
            assertThat(rare.counts().keySet()).containsAll(expected);
        }
    }

    /** After a restart, a producer row with a time from a wrong clock took the place of the last batch's time. */
    @Test
    void shouldKeepAppendTimesInOrderWhenAProducerRowIsFromTheFuture() {
        check(Simulation.runRecovering(3_388, false));
    }

    /** The follower's high watermark, from its own time as the deposed leader, is above that of the new leader. */
    @Test
    void shouldLetAFollowerServeWhatItCommittedAndTheRecoveryKept() {
        check(Simulation.runRecovering(3_096, false));
    }

    private static void check(Simulation.Result result) {
        if (result.failure() != null) {
            fail(
                    "seed " + result.seed() + " after " + result.events()
                            + " events; repeat with -Dthalweg.recovering.seed=" + result.seed(),
                    result.failure());
        }
    }
}
