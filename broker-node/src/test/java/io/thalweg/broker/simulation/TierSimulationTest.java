package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.thalweg.broker.replication.ReplicationRules;
import io.thalweg.broker.simulation.RareEvents.Kind;
import io.thalweg.broker.tier.TierRule;
import io.thalweg.harness.Slow;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * The cluster simulation with tiering; {@link TierOracle} lists the invariants. {@code -Dthalweg.tiering.seed=N}
 * repeats one seed and prints its trace; {@code -Dthalweg.tiering.seeds=N} runs that many.
 */
@Tag("simulator")
final class TierSimulationTest {
    private static final int SEEDS = 60;
    private static final int MAX_MUTATION_SEEDS = 400;

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.thalweg.broker.runtime");

    /** The tier's jobs log an unexpected exception, and then retry. */
    private final ListAppender<ILoggingEvent> errors = new ListAppender<>();

    @BeforeEach
    void collectErrors() {
        errors.start();
        logger.setLevel(Level.ERROR);
        logger.addAppender(errors);
    }

    @AfterEach
    void restoreLogging() {
        logger.detachAppender(errors);
        logger.setLevel(null);
    }

    @Test
    void shouldKeepTheInvariantsOfTieringUnderFaults() {
        Long only = Long.getLong("thalweg.tiering.seed");
        long first = only == null ? Long.getLong("thalweg.tiering.first", 1) : only;
        int seeds = only == null ? Integer.getInteger("thalweg.tiering.seeds", Simulation.scaled(SEEDS)) : 1;
        Map<Long, RuntimeException> failures = new ConcurrentSkipListMap<>();

        RareEvents rare = RareEvents.ofSeeds(first, seeds, seed -> {
            Simulation.Result result = Simulation.runTiering(seed, ReplicationRules.ALL, Set.of(), only != null);
            System.out.print(result.trace());
            if (result.failure() != null) {
                System.out.println("tiering seed " + seed + ": " + result.failure());
                failures.put(seed, result.failure());
            }
            return result.rare();
        });

        System.out.println(seeds + " tiering seeds from " + first + ": " + rare.counts());
        failures.forEach((seed, failure) -> fail("repeat with -Dthalweg.tiering.seed=" + seed, failure));
        assertThat(errors.list).noneMatch(error -> error.getLoggerName().contains(".tier."));
        if (seeds >= SEEDS) {
            assertThat(rare.counts().keySet())
                    .containsAll(
                            Stream.of(Kind.values()).filter(Kind::needsTiering).toList());
        }
    }

    @Test
    void shouldRepeatASeedExactly() {
        assertThat(Simulation.runTiering(2, ReplicationRules.ALL, Set.of(), false)
                        .events())
                .isEqualTo(Simulation.runTiering(2, ReplicationRules.ALL, Set.of(), false)
                        .events());
    }

    @Slow
    @ParameterizedTest
    @EnumSource(TierRule.class)
    void shouldFindWhatARuleProtects(TierRule rule) {
        String invariant = switch (rule) {
            case RELEASE_ONLY_BELOW_COMMITTED_TIER_END, SWEEP_SPARES_NEWER_VERSIONS -> "T1";
            case UPLOAD_ONLY_STABLE, VERIFY_BLOCK_CHECKSUM, FILTER_ABORTED_IN_TIER -> "T3";
            case UNIQUE_KEYS -> "T4";
            case BUCKET_FAULT_IS_RETRIABLE -> "T5";
            case DELETE_ONLY_BELOW_CATALOG -> "T6";
            case SWEEP_AFTER_FAILED_UPLOAD -> "T7";
        };

        assertViolates(invariant, ReplicationRules.ALL, Set.of(rule));
    }

    @Slow
    @Test
    void shouldFindThatARecoveredLeaderMustRestartAtTheTierEnd() {
        assertViolates("T2", ReplicationRules.without(ReplicationRules.Rule.RESTART_AT_TIER_END), Set.of());
    }

    private static void assertViolates(String invariant, ReplicationRules rules, Set<TierRule> broken) {
        for (long seed = 1; seed <= MAX_MUTATION_SEEDS; seed++) {
            if (Simulation.attaches(seed) && broken.isEmpty()) {
                // An attached topic needs the restart even without a recovery.
                continue;
            }
            if (Simulation.runTiering(seed, rules, broken, false).failure() instanceof Violation violation
                    && String.valueOf(violation.getMessage()).startsWith(invariant + ":")) {
                System.out.println("tiering seed " + seed + " without " + broken + ": " + violation.getMessage());
                assertThat(Simulation.runTiering(seed, ReplicationRules.ALL, Set.of(), false)
                                .failure())
                        .isNull();
                return;
            }
        }
        fail("no seed violates " + invariant);
    }
}
