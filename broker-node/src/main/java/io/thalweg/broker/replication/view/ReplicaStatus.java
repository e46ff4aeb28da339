package io.thalweg.broker.replication.view;

import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.Partition;

/**
 * What the image says of a broker that has a replica.
 *
 * @param epoch its registered broker epoch
 * @param active its session is live
 * @param draining it must not get new replicas or leaders
 * @param fault image index of the newest fault reported of its replica in its present life, 0 for none
 * @param rank 0 unless the broker is degraded; higher for a less fit broker
 * @param stopping it is shutting down
 * @param mayJoin it may join holder sets
 */
public record ReplicaStatus(
        BrokerEpoch epoch, boolean active, boolean draining, long fault, long rank, boolean stopping, boolean mayJoin) {

    /** Returns the status of a broker's replica of a partition. */
    public static ReplicaStatus of(Broker broker, Partition partition) {
        return new ReplicaStatus(
                broker.epoch(),
                broker.active(),
                broker.draining(),
                partition.fault(broker.id()),
                broker.degradation().rank(),
                broker.stopping(),
                broker.mayJoin());
    }
}
