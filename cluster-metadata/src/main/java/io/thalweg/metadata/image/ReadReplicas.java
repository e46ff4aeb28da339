package io.thalweg.metadata.image;

import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides from an image which followers may serve consumers, and which of them serves a rack. */
public final class ReadReplicas {
    private ReadReplicas() {}

    /**
     * Chooses the follower for the consumers in a rack. All of them get the same follower, so that they share its
     * cache. Several followers in a rack divide the partitions between them.
     *
     * @param rack the consumer's rack; empty for none
     * @param ready further restricts the followers, by what the image does not show
     * @return null if the leader serves the consumer, because it is in the rack or no eligible follower is
     */
    public static @Nullable BrokerId choose(
            ClusterImage image, Partition partition, String rack, Predicate<BrokerId> ready) {
        BrokerId leader = partition.leader();
        if (rack.isEmpty() || leader == null || isInRack(image, leader, rack)) {
            return null;
        }
        List<BrokerId> candidates = new ArrayList<>(1);
        for (BrokerId replica : partition.goal()) {
            if (isInRack(image, replica, rack) && isEligible(image, partition, replica) && ready.test(replica)) {
                candidates.add(replica);
            }
        }
        return candidates.isEmpty() ? null : candidates.get(partition.number() % candidates.size());
    }

    /** Whether a broker is an in-sync follower that is not draining, and that no reassignment is removing. */
    public static boolean isEligible(ClusterImage image, Partition partition, BrokerId follower) {
        Holder holder = partition.holder(follower);
        Broker broker = image.broker(follower);
        return partition.leader() != null
                && !partition.ledBy(follower)
                && holder != null
                && image.electable(holder)
                && broker != null
                && !broker.draining()
                && partition.goal().contains(follower);
    }

    private static boolean isInRack(ClusterImage image, BrokerId id, String rack) {
        Broker broker = image.broker(id);
        return broker != null && broker.rack().equals(rack);
    }
}
