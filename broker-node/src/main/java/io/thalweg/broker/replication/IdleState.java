package io.thalweg.broker.replication;

import io.thalweg.broker.replication.action.ReplicaRole;

/**
 * Neither follows nor leads.
 *
 * @param leadsAfterQuarantine whether the replica is elected, and waits for the copy that {@link TierAlignment} needs
 */
record IdleState(ReplicaContext context, boolean leadsAfterQuarantine) implements ReplicaState {
    IdleState(ReplicaContext context) {
        this(context, false);
    }

    @Override
    public ReplicaRole role() {
        return ReplicaRole.IDLE;
    }

    @Override
    public void enter() {
        announce();
    }

    @Override
    public void onQuarantined() {
        if (leadsAfterQuarantine) {
            context.reconsider();
        }
    }

    @Override
    public void onQuarantineFailed(String cause) {
        if (leadsAfterQuarantine) {
            context.stop(cause);
        }
    }
}
