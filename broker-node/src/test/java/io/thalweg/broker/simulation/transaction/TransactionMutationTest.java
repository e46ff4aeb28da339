package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.coordinator.CoordinatorRules;
import io.thalweg.broker.coordinator.CoordinatorRules.Rule;
import io.thalweg.broker.transaction.partition.ParticipantRule;
import io.thalweg.harness.Slow;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation would notice: with any one rule broken, some seed violates an invariant. */
@Tag("simulator")
@Slow
final class TransactionMutationTest {
    private static final Map<Rule, Integer> KNOWN_SEEDS = Map.of(
            Rule.RESOLVE_BEFORE_SERVING,
            202,
            Rule.PROVE_BEFORE_ABORT,
            2171,
            Rule.NEWEST_CONNECTION,
            2305,
            Rule.OFFSETS_ABOVE_ENDED,
            1251);

    /**
     * The first excluded rule affects only unacknowledged batches, which may have either outcome. {@code
     * CombinedSimulationTest} covers the others.
     */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"COMMIT_ONLY_LISTED", "LEASE_WITHOUT_ROWS", "AWAIT_EARLIER_ROWS"})
    void shouldNeedEachRuleOfCoordinators(Rule rule) {
        TransactionSimulation.seeds(CoordinatorRules.without(rule), Set.of(), Set.of())
                .expectViolation(rule, "", KNOWN_SEEDS.getOrDefault(rule, 1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeedEachRuleOfParticipants(ParticipantRule rule) {
        TransactionSimulation.seeds(CoordinatorRules.ALL, Set.of(rule), Set.of())
                .expectViolation(rule, "", 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeedEachAssumption(Assumption assumption) {
        TransactionSimulation.seeds(CoordinatorRules.ALL, Set.of(), Set.of(assumption))
                .expectViolation(assumption, "", 1);
    }
}
