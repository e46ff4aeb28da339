package io.thalweg.broker.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.CoordinatorRules;
import io.thalweg.broker.coordinator.CoordinatorRules.Rule;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.harness.Slow;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation would notice: with any one rule broken, some seed violates an invariant. */
@Tag("simulator")
@Slow
final class TransactionMutationTest {
    private static final int MAX_SEEDS = 10_000;

    /** The excluded rule affects only unacknowledged batches, which may have either outcome. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "COMMIT_ONLY_LISTED")
    void shouldNeedEachRuleOfCoordinators(Rule rule) {
        expectViolation(rule, CoordinatorRules.without(rule), Mutation.NONE);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void shouldNeedEachRuleOfPartitionsAndClients(Mutation mutation) {
        expectViolation(mutation, CoordinatorRules.ALL, mutation);
    }

    private static void expectViolation(Enum<?> broken, CoordinatorRules rules, Mutation mutation) {
        TransactionSimulation.Result result = TransactionSimulation.run(1, rules, mutation, false);
        for (long seed = 2; seed <= MAX_SEEDS && result.failure() == null; seed++) {
            result = TransactionSimulation.run(seed, rules, mutation, false);
        }

        System.out.println(broken + ", seed " + result.seed() + ": " + result.failure());
        assertThat(result.failure()).as("with %s broken", broken).isInstanceOf(Violation.class);
    }
}
