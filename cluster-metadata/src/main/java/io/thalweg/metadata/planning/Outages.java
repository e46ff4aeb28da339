package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Drain;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Reassignment;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks how long brokers have been down, and which reassignments rebuild their replicas. It learns both from images,
 * so every broker can keep its own instance, and a new metadata leader continues where the previous one stopped. Pure;
 * confined to one thread.
 */
final class Outages {

    private final long afterMillis;
    private final Map<BrokerId, Long> downSinceMillis = new HashMap<>();
    private final Map<PartitionUid, Reassignment> rebuilds = new HashMap<>();
    private final Map<PartitionUid, Long> canceledMillis = new HashMap<>();
    private List<BrokerId> lost = List.of();

    Outages(long afterMillis) {
        this.afterMillis = afterMillis;
    }

    static boolean isDown(Broker broker) {
        return !broker.active() || broker.degradation().cause() == Degradation.Cause.STALLED_DISK;
    }

    void observe(ClusterImage image, long nowMillis) {
        List<BrokerId> down = image.brokers().stream()
                .filter(broker -> isDown(broker) && broker.drain() != Drain.DECOMMISSION)
                .map(Broker::id)
                .toList();
        downSinceMillis.keySet().retainAll(down);
        down.forEach(id -> downSinceMillis.putIfAbsent(id, nowMillis));
        lost = down.stream()
                .filter(id -> nowMillis - downSinceMillis.getOrDefault(id, nowMillis) >= afterMillis)
                .toList();
        canceledMillis.values().removeIf(since -> nowMillis - since >= afterMillis);
        Map.copyOf(rebuilds).forEach((uid, move) -> forgetIfEnded(image, uid, move, nowMillis));
        for (BrokerId id : lost) {
            for (Partition partition : image.partitionsOf(id)) {
                Reassignment move = partition.reassignment();
                if (move != null && move.adding().size() == 1 && move.removing().equals(List.of(id))) {
                    rebuilds.put(partition.uid(), move);
                }
            }
        }
    }

    private void forgetIfEnded(ClusterImage image, PartitionUid uid, Reassignment move, long nowMillis) {
        Partition partition = image.partition(uid);
        if (partition != null
                && partition.reassignment() != null
                && partition.goal().equals(move.to())) {
            return;
        }
        rebuilds.remove(uid);
        if (partition != null && partition.goal().equals(move.from()) && !hasLostTarget(move)) {
            canceledMillis.put(uid, nowMillis);
        }
    }

    /** Returns the brokers that have been down for the whole delay, except those that are being decommissioned. */
    List<BrokerId> lost() {
        return lost;
    }

    /** Returns the running reassignments that replace just the replica of a broker that is or was lost. */
    Map<PartitionUid, Reassignment> rebuilds() {
        return Collections.unmodifiableMap(rebuilds);
    }

    boolean hasLostTarget(Reassignment move) {
        return !Collections.disjoint(lost, move.adding());
    }

    /** Whether an operator has canceled a rebuild of the partition within the delay. */
    boolean wasCanceled(Partition partition) {
        return canceledMillis.containsKey(partition.uid());
    }
}
