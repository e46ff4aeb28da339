package io.thalweg.broker.simulation.combined;

import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.share.ShareSimulation;
import io.thalweg.broker.simulation.transaction.TransactionSimulation;
import java.util.List;

/** The workloads of all features on one coordinator partition. */
public final class CombinedSimulation {
    private CombinedSimulation() {}

    public static Seeds seeds() {
        return new Seeds(
                "thalweg.combined",
                cluster -> cluster.run(
                        1,
                        6_000,
                        List.of(
                                new TransactionSimulation(cluster),
                                new GroupSimulation(cluster, ShareSimulation.TOPIC),
                                ShareSimulation.withTopicChanges(cluster))));
    }
}
