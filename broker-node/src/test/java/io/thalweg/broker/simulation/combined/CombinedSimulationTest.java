package io.thalweg.broker.simulation.combined;

import io.thalweg.broker.coordinator.CoordinatorRules;
import io.thalweg.broker.simulation.coordinator.CoordinatorSituation;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.share.ShareSimulation;
import io.thalweg.broker.simulation.share.TopicChange;
import io.thalweg.broker.simulation.transaction.TransactionSimulation;
import io.thalweg.harness.Slow;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Groups, transactions and a queue share one coordinator partition, while an administrator changes the queue and its
 * topics. Each feature keeps its invariants. {@link Seeds} describes the options.
 */
@Tag("simulator")
final class CombinedSimulationTest {
    private final Seeds seeds = seeds(CoordinatorRules.ALL);

    private static Seeds seeds(CoordinatorRules rules) {
        return new Seeds("thalweg.combined", cluster -> {
            cluster.rules = rules;
            cluster.run(
                    1,
                    6_000,
                    List.of(
                            new TransactionSimulation(cluster),
                            new GroupSimulation(cluster, ShareSimulation.TOPIC),
                            ShareSimulation.withTopicChanges(cluster)));
        });
    }

    @ParameterizedTest
    @EnumSource(names = {"LEASE_WITHOUT_ROWS", "AWAIT_EARLIER_ROWS"})
    void shouldNeedEachRuleForResponsesWithoutRows(CoordinatorRules.Rule rule) {
        int knownSeed = rule == CoordinatorRules.Rule.LEASE_WITHOUT_ROWS ? 1302 : 1;
        seeds(CoordinatorRules.without(rule)).expectViolation(rule, "G2", knownSeed);
    }

    @Test
    @Slow
    void shouldKeepEveryInvariantOfEveryFeature() {
        seeds.explore(75, CoordinatorSituation.values(), TopicChange.values());
    }

    @Test
    void shouldRepeatARunFromItsSeed() {
        seeds.expectRepeatable();
    }
}
