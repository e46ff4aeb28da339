package io.thalweg.broker.app;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.proto.v1.VoterInfo;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an image says to a broker that wants to stop. Pure.
 *
 * @param self the broker
 */
record StopRules(BrokerId self) {

    /** Whether anybody stays who could miss this broker; nobody misses one that was removed from the cluster. */
    boolean othersServe(ClusterImage image) {
        return image.broker(self) != null && others(image).anyMatch(Broker::active);
    }

    /** The broker that stops at the moment, or null: only one does at a time. */
    @Nullable
    BrokerId stopping(ClusterImage image) {
        return others(image)
                .filter(Broker::stopping)
                .map(Broker::id)
                .findFirst()
                .orElse(null);
    }

    /** Partitions led by this broker that it can hand off. A degraded broker leads only after an election. */
    long leadersToMove(ClusterImage image) {
        return image.partitionsLedBy(self).stream()
                .filter(partition -> image.inSync(partition).stream()
                        .map(image::broker)
                        .anyMatch(broker -> broker != null && stays(broker) && !broker.degraded()))
                .count();
    }

    /**
     * Partitions that would take no writes without this broker, and would with it gone a moment later, because a
     * replica elsewhere is catching up. Nobody waits for a replica that is down.
     */
    long replicasToAwait(ClusterImage image) {
        return image.partitionsOf(self).stream()
                .filter(partition -> isNeeded(image, partition))
                .count();
    }

    /**
     * Whether the live voters would lose their majority without this broker, while a broker that is running has yet to
     * regain its vote. A voter that is down is not awaited, or a cluster could not be shut down.
     */
    boolean awaitsVoter(ClusterImage image, List<VoterInfo> voters) {
        Set<Integer> all = brokersOf(voters.stream());
        Set<Integer> live = brokersOf(voters.stream().filter(VoterInfo::getLive));
        return live.contains(self.value())
                && 2 * (live.size() - 1) <= all.size()
                && others(image)
                        .filter(broker -> broker.active() && !broker.stopping())
                        .map(broker -> broker.id().value())
                        .anyMatch(id -> all.contains(id) && !live.contains(id));
    }

    /** During a replacement, a broker is listed under both of its peer ids. */
    private static Set<Integer> brokersOf(Stream<VoterInfo> voters) {
        return voters.map(VoterInfo::getBrokerId).collect(Collectors.toSet());
    }

    private boolean isNeeded(ClusterImage image, Partition partition) {
        List<BrokerId> inSync = image.inSync(partition);
        return inSync.contains(self)
                && inSync.size() <= image.minInsyncReplicas(partition)
                && partition.replicas().stream()
                        .filter(replica -> !inSync.contains(replica))
                        .map(image::broker)
                        .anyMatch(broker -> broker != null && broker.mayJoin());
    }

    private boolean stays(@Nullable Broker broker) {
        return broker != null && !broker.id().equals(self) && broker.active() && !broker.draining();
    }

    private Stream<Broker> others(ClusterImage image) {
        return image.brokers().stream().filter(broker -> !broker.id().equals(self));
    }
}
