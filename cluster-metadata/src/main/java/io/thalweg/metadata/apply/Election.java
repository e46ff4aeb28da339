package io.thalweg.metadata.apply;

import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.DegradedHolders;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import java.util.List;
import java.util.Objects;

/** The two steps that follow when a broker's standing changes: who leads, and who may leave the holder set. */
final class Election {

    private Election() {}

    /**
     * The partition led by the first electable holder in order of preference, or by nobody. A draining or degraded
     * broker leads only if no better one can. Epoch and version are new in both cases, so the old leader is deposed.
     */
    static Partition elect(ImageEdit edit, Partition partition) {
        BrokerId lastResort = null;
        for (BrokerId replica : partition.replicas()) {
            Holder holder = partition.holder(replica);
            if (holder == null || !edit.electable(holder)) {
                continue;
            }
            if (unfitness(edit, replica) == 0) {
                return partition.withLeader(replica, edit.epoch());
            }
            if (lastResort == null || unfitness(edit, replica) < unfitness(edit, lastResort)) {
                lastResort = replica;
            }
        }
        return partition.withLeader(lastResort, edit.epoch());
    }

    /**
     * The partition without its fenced, suspect and degraded holders, if enough remain to keep the set strict;
     * else the same partition. Removal without asking the leader is safe: it can only make a deposed leader wait in
     * vain.
     */
    static Partition trim(ImageEdit edit, Partition partition) {
        List<Holder> electable = withoutDegraded(edit, partition, edit.electable(partition.holders()));
        boolean nothingToDrop = electable.size() == partition.holders().size();
        if (nothingToDrop || electable.size() < edit.minInsyncReplicas(partition)) {
            return partition;
        }
        return partition.withHolders(electable, edit.index());
    }

    /** Elects if the broker leads the partition, then trims, then ends a reassignment that is complete by that. */
    static Partition electAndTrim(ImageEdit edit, Partition partition, BrokerId broker) {
        return electAndTrim(edit, partition, partition.ledBy(broker));
    }

    /** As above, where the leader is known to be deposed or not. */
    static Partition electAndTrim(ImageEdit edit, Partition partition, boolean deposed) {
        return Reassignments.finish(edit, trim(edit, deposed ? elect(edit, partition) : partition));
    }

    private static List<Holder> withoutDegraded(ImageEdit edit, Partition partition, List<Holder> electable) {
        return DegradedHolders.without(
                electable,
                edit.minInsyncReplicas(partition),
                id -> partition.ledBy(id) ? 0 : broker(edit, id).degradation().rank(),
                id -> broker(edit, id).stopping());
    }

    /** Returns 0 for a healthy broker, 1 for a draining one, and more for a degraded one. */
    private static long unfitness(ImageEdit edit, BrokerId id) {
        Broker broker = broker(edit, id);
        return 2 * broker.degradation().rank() + (broker.draining() ? 1 : 0);
    }

    private static Broker broker(ImageEdit edit, BrokerId electable) {
        return Objects.requireNonNull(edit.broker(electable));
    }
}
