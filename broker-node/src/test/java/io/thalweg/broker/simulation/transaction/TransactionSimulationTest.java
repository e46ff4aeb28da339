package io.thalweg.broker.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.CoordinatorRules;
import java.util.EnumMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Transactions keep T1 to T7 and L4. {@code -Dthalweg.transactions.seeds} and {@code .first} select the seeds, and
 * {@code -Dthalweg.transactions.seed} replays one with a trace.
 */
@Tag("simulator")
final class TransactionSimulationTest {
    private static final double SCALE = Double.parseDouble(System.getProperty("thalweg.simulation.scale", "1"));
    private static final long FIRST = Long.getLong("thalweg.transactions.first", 1);
    private static final long SEEDS = Long.getLong("thalweg.transactions.seeds", Math.max(300, (long) (300 * SCALE)));
    /** A short run continues until it has reached every situation, but not beyond this number of seeds. */
    private static final long MAX_SEEDS_FOR_SITUATIONS = 3_000;

    @Test
    void shouldKeepEveryInvariantUnderFaults() {
        Long replayed = Long.getLong("thalweg.transactions.seed");
        if (replayed != null) {
            TransactionSimulation.Result result = run(replayed, true);
            System.out.println(result.trace());
            check(result);
            return;
        }
        Map<Situation, Integer> seedsBySituation = new EnumMap<>(Situation.class);

        long done = 0;
        while (done < SEEDS
                || (done < MAX_SEEDS_FOR_SITUATIONS && seedsBySituation.size() < Situation.values().length)) {
            TransactionSimulation.Result result = run(FIRST + done++, false);
            check(result);
            result.reached().forEach(situation -> seedsBySituation.merge(situation, 1, Integer::sum));
        }

        System.out.println(done + " seeds: " + seedsBySituation);
        assertThat(seedsBySituation).containsOnlyKeys(Situation.values());
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        assertThat(run(7, true).trace()).isNotEmpty().isEqualTo(run(7, true).trace());
    }

    private static TransactionSimulation.Result run(long seed, boolean tracing) {
        return TransactionSimulation.run(seed, CoordinatorRules.ALL, Mutation.NONE, tracing);
    }

    private static void check(TransactionSimulation.Result result) {
        if (result.failure() != null) {
            throw new AssertionError("replay with -Dthalweg.transactions.seed=" + result.seed(), result.failure());
        }
    }
}
