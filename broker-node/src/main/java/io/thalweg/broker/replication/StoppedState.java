package io.thalweg.broker.replication;

import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;

/** Stopped by a fault; the bytes stay as they are. */
record StoppedState(ReplicaContext context, String cause) implements ReplicaState {
    @Override
    public ReplicaRole role() {
        return ReplicaRole.STOPPED;
    }

    @Override
    public void enter() {
        // No tick follows. With an older watermark, a restart would truncate the records that the stop has kept.
        context.persist();
        announce();
        context.outbox().add(new ReplicaAction.StopReplica(cause));
    }

    @Override
    public void onDamage(String more) {}

    @Override
    public void onAppend(ProducerAppend request) {
        context.reject(request, new Rejection.Faulted(cause, true));
    }
}
