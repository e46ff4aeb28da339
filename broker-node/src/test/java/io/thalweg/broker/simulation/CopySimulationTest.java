package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.ReplicationRules;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds with copied batches and gaps. {@code -Dthalweg.copying.seeds=N} runs that many. */
@Tag("simulator")
final class CopySimulationTest {

    private static final int SEEDS = Integer.getInteger("thalweg.copying.seeds", Math.max(25, Simulation.scaled(25)));

    @Test
    void shouldKeepEveryInvariant() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            RuntimeException failure =
                    Simulation.runCopying(seed, ReplicationRules.ALL, false).failure();
            if (failure != null) {
                System.out.println(
                        Simulation.runCopying(seed, ReplicationRules.ALL, true).trace());
                throw new AssertionError("seed " + seed, failure);
            }
        }
    }

    @Test
    void shouldNoticeACopyThatOnlyLooksAtTheLogEnd() {
        ReplicationRules rules = ReplicationRules.without(ReplicationRules.Rule.COPY_AFTER_PREDECESSOR);

        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .mapToObj(seed -> String.valueOf(
                                Simulation.runCopying(seed, rules, false).failure()))
                        .anyMatch(failure -> failure.contains("S21")))
                .isTrue();
    }
}
