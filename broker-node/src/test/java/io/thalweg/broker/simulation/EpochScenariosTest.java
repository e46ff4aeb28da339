package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.action.ReplicaRole;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The failures that the adoption of an epoch, or a sync, excludes. Random seeds reach each of them only once in
 * thousands of runs, so scripts cause them. Each script also catches a mutant.
 */
@Tag("simulator")
final class EpochScenariosTest {
    static final int SEEDS = 12;

    static Simulation.Result run(String script, long seed) {
        return switch (script) {
            case "undoneTruncation" -> Simulation.runScript(seed, "fsync", EpochScenariosTest::undoneTruncation);
            case "commitInAnIdleEpoch" -> Simulation.runScript(seed, "os", EpochScenariosTest::commitInAnIdleEpoch);
            case "lossWhileCatchingUp" -> Simulation.runScript(seed, "os", EpochScenariosTest::lossWhileCatchingUp);
            case "leaderWithoutEpochs" -> Simulation.runScript(seed, "fsync", EpochScenariosTest::leaderWithoutEpochs);
            case "lossBeforeSync" -> Simulation.runScript(seed, "fsync", EpochScenariosTest::lossBeforeSync);
            default -> throw new IllegalArgumentException("unknown scenario " + script);
        };
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "undoneTruncation",
                "commitInAnIdleEpoch",
                "lossWhileCatchingUp",
                "leaderWithoutEpochs",
                "lossBeforeSync"
            })
    void shouldKeepEveryInvariant(String script) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertThat(run(script, seed).failure()).as("seed %d", seed).isNull();
        }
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

    /** Leader 1 has written a record, loses power before the sync, and returns as one of two holders. */
    private static void lossBeforeSync(SimScript run) {
        run.broker(3).crashProcess();
        run.fence(3);
        run.pass(100);
        run.broker(1).turn().stallSyncs(2_000);
        run.write(1);
        run.failPower(1);
        run.start(1);
        run.start(3);
    }

    private static void leaveUncommittedOnOneAndThree(SimScript run) {
        run.cut(1, 2);
        run.write(1);
        run.broker(1).crashProcess();
    }
}
