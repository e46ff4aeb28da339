package io.thalweg.broker.simulation;

import io.thalweg.broker.app.SurvivorPlan;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * Destroys the metadata and all disks but one, and runs the production recovery on an outdated image. The other oracles
 * continue across the recovery, so they find a reused epoch, a lost segment, or a cluster that does not heal.
 */
final class SimQuorumLoss {
    private static final long START_MILLIS = 450;

    private final Simulation simulation;
    private final SimClock clock;

    SimQuorumLoss(Simulation simulation) {
        this.simulation = simulation;
        this.clock = simulation.clock();
    }

    void schedule() {
        long lossMillis = clock.between(1_000, simulation.plan().chaosMillis());
        long lagMillis = clock.chance(0.2) ? 0 : clock.between(0, lossMillis - START_MILLIS);
        clock.at(lossMillis - lagMillis, () -> {
            ClusterImage stored = simulation.metadata().image();
            clock.in(lagMillis, () -> lose(stored));
        });
    }

    private void lose(ClusterImage outdated) {
        ClusterImage latest = simulation.metadata().image();
        // The simulation has one tier id, so it cannot enable tiering twice.
        ClusterImage stored = (outdated.tiering() == null) == (latest.tiering() == null) ? outdated : latest;
        SimBroker survivor = simulation.randomBroker();
        clock.note("only broker %s survives, with image %s of %s", survivor.id(), stored.index(), latest.index());
        Set<BrokerId> lost = new HashSet<>();
        for (SimBroker broker : simulation.brokers()) {
            simulation.oracle().losses().diskLost(broker);
            if (broker == survivor) {
                broker.crashPower();
            } else {
                broker.crashDisk();
                lost.add(broker.id());
            }
            long life = broker.life();
            clock.in(broker == survivor ? 1 : clock.between(1, 1_500), () -> {
                if (broker.life() == life) {
                    broker.start();
                }
            });
        }
        SurvivorPlan plan = plan(stored, survivor, lost);
        if (plan.image().partitions().stream().anyMatch(each -> isBeyondTheOracles(each, stored, latest))) {
            clock.note("the metadata survives after all");
            return;
        }
        ClusterImage recovered = commit(plan);
        if (clock.chance(0.3)) {
            // The command is interrupted before or after it has replaced the Raft directory, and is repeated.
            recovered = commit(plan(clock.chance(0.5) ? stored : recovered, survivor, lost));
        }
        Oracle.require(recovered.index() > latest.index(), "S4", () -> "the recovery reuses metadata indexes");
        recovered = SimLostNumbers.skip(simulation, stored, survivor, recovered);
        simulation.metadata().restartFrom(recovered);
        if (simulation.tiering() != null) {
            simulation.tiering().oracle().onImage(latest, recovered);
        }
    }

    /**
     * The oracles know one history, by its chain hashes. They cannot follow a root whose hash is lost, or one with
     * uploads that a forgotten recovery of the partition had given up.
     */
    private boolean isBeyondTheOracles(Partition partition, ClusterImage stored, ClusterImage latest) {
        TierRoot root = partition.tier();
        Partition actual = latest.partition(partition.uid());
        Long committed = simulation.oracle().committed(partition.uid()).chainAt(root.endOffset());
        boolean forgotten = actual != null && actual.recoveryEpoch() > stored.index();
        return !root.isEmpty()
                && (root.endChain() == ChainHash.EMPTY || (forgotten && !Objects.equals(committed, root.endChain())));
    }

    private SurvivorPlan plan(ClusterImage stored, SimBroker survivor, Set<BrokerId> lost) {
        SimTiering tiering = simulation.tiering();
        var disk = new SurvivorPlan.Disk(
                survivor.id(),
                survivor.disk().previousEpoch().value(),
                survivor.store(),
                survivor.store().recover());
        return new SurvivorPlan(
                stored,
                disk,
                lost,
                tiering == null ? new MemoryTierStore() : tiering.bucket().stored(),
                1);
    }

    private ClusterImage commit(SurvivorPlan plan) {
        SimTiering tiering = simulation.tiering();
        plan.takeBucket(tiering == null ? 0 : tiering.time().earliestMillis());
        return plan.image();
    }
}
