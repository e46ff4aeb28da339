package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.thalweg.broker.replication.ReplicationRules;
import io.thalweg.broker.replication.ReplicationRules.Rule;
import io.thalweg.broker.replication.action.ReplicaRole;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The failures that the adoption of an epoch excludes. Random seeds reach each of them only once in thousands of runs,
 * so scripts cause them: no invariant may break with all rules, and one must break without the rule in question.
 */
@Tag("simulator")
final class EpochScenariosTest {
    private static final int SEEDS = 12;

    static Stream<Arguments> scenarios() {
        return Stream.of(
                scenario(Rule.COUNT_DURABLE_ADOPTION, "Z3", "fsync", EpochScenariosTest::undoneTruncation),
                scenario(Rule.COUNT_ONLY_ADOPTED, "Z3", "fsync", EpochScenariosTest::undoneTruncation),
                scenario(Rule.RANK_BY_ADOPTION, "Z2", "os", EpochScenariosTest::commitInAnIdleEpoch),
                scenario(Rule.ADOPT_AT_START_OFFSET, "Z2", "os", EpochScenariosTest::lossWhileCatchingUp),
                scenario(Rule.MATCH_BY_CHAIN, "L", "fsync", EpochScenariosTest::leaderWithoutEpochs));
    }

    private static Arguments scenario(Rule rule, String invariant, String durability, Consumer<SimScript> script) {
        return arguments(rule, invariant, durability, script);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("scenarios")
    void shouldBreakAnInvariantOnlyWithoutTheRule(
            Rule rule, String invariant, String durability, Consumer<SimScript> script) {
        assertThat(failures(ReplicationRules.ALL, durability, script)).isEmpty();
        assertThat(failures(ReplicationRules.without(rule), durability, script))
                .anyMatch(failure -> failure.startsWith(invariant + ":"));
    }

    private static List<String> failures(ReplicationRules rules, String durability, Consumer<SimScript> script) {
        return LongStream.rangeClosed(1, SEEDS)
                .mapToObj(seed ->
                        Simulation.runScript(seed, rules, durability, script).failure())
                .filter(Objects::nonNull)
                .map(failure -> failure instanceof Violation ? failure.getMessage() : failure.toString())
                .toList();
    }

    /** Broker 3 truncates a record for leader 2, loses power before the sync, and is elected with the record. */
    private static void undoneTruncation(SimScript run) {
        leaveUncommittedOnOneAndThree(run);
        run.broker(3).turn().stallSyncs(2_000);
        run.elect(2);
        run.until(() -> run.replica(3).positions().logEnd() == 0);
        run.pass(150);
        run.cut(2, 3);
        run.failPower(3);
        run.start(3);
        run.elect(3);
        run.start(1);
    }

    /** Leader 3 commits the record of epoch 1 without writing. Broker 2 has an uncommitted one of epoch 2. */
    private static void commitInAnIdleEpoch(SimScript run) {
        leaveUncommittedOnOneAndThree(run);
        run.cut(2, 3);
        run.elect(2);
        run.write(2);
        run.elect(3);
        run.start(1);
        run.until(() -> run.replica(3).role() == ReplicaRole.LEADER);
        run.pass(100);
        run.failPower(1);
        run.failPower(3);
        run.start(1);
        run.start(3);
    }

    /** Broker 3 is matched with a new leader that then loses its disk. Only broker 1 has the committed records. */
    private static void lossWhileCatchingUp(SimScript run) {
        run.broker(3).crashProcess();
        run.fence(3);
        run.write(1);
        run.failPower(1);
        run.elect(2);
        run.broker(3).start();
        run.until(() -> run.broker(3).replicas().stream()
                .anyMatch(replica -> replica.core.positions().readable()));
        run.cut(2, 3);
        run.pass(100);
        run.loseDisk(2);
        run.start(1);
        run.start(2);
    }

    /** Retention deletes all committed records. Broker 2 truncates its only other batch and is elected at once. */
    private static void leaderWithoutEpochs(SimScript run) {
        run.broker(3).crashProcess();
        run.fence(3);
        run.write(1);
        run.elect(2);
        run.until(() -> run.replica(2).role() == ReplicaRole.LEADER && run.isActive(1));
        run.pass(100);
        run.cut(1, 2);
        run.write(2);
        run.deleteCommitted(2);
        run.elect(1);
        run.deleteCommitted(1);
        run.heal(1, 2);
        run.until(() -> run.replica(2).epochs().isEmpty());
        run.cut(1, 2);
        run.elect(2);
        run.heal(1, 2);
        run.until(() -> run.replica(2).role() == ReplicaRole.LEADER);
        run.start(3);
    }

    private static void leaveUncommittedOnOneAndThree(SimScript run) {
        run.cut(1, 2);
        run.write(1);
        run.broker(1).crashProcess();
    }
}
