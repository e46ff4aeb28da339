package io.thalweg.metadata.image;

import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import java.util.List;

/** Decides which new partitions accept writes while a quorum recovery has left too few brokers. Pure. */
public final class LoneSurvivor {

    private LoneSurvivor() {}

    /**
     * Whether a new partition starts with a lower minimum of in-sync replicas. It does so only if too few brokers have
     * registered since the recovery, so an ordinary outage never lowers a minimum.
     */
    public static boolean lowersMinimum(ClusterImage image, List<BrokerId> replicas, int minInsyncReplicas) {
        long recovery = image.counters().recoveryIndex();
        if (recovery == 0) {
            return false;
        }
        List<Broker> back = image.brokers().stream()
                .filter(broker -> broker.epoch().value() > recovery)
                .toList();
        return back.size() < minInsyncReplicas
                && back.stream().allMatch(broker -> broker.active() || !replicas.contains(broker.id()));
    }
}
