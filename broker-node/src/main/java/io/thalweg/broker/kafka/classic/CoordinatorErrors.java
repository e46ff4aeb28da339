package io.thalweg.broker.kafka.classic;

import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.GroupRefusal;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Tells Kafka's clients why a coordinator did not answer. Whatever is wrong with its partition becomes one of the two
 * errors after which they look for the coordinator and try again; most others end a Java consumer. Pure.
 */
public final class CoordinatorErrors implements GroupRefusal.Handler<Errors> {
    private static final CoordinatorErrors HANDLER = new CoordinatorErrors();

    private CoordinatorErrors() {}

    public static Errors of(GroupRefusal refusal) {
        return refusal.dispatch(HANDLER);
    }

    @Override
    public Errors byGroup(GroupRefusal.ByGroup refusal) {
        return switch (refusal.rejection().reason()) {
            case INVALID_REQUEST -> Errors.INVALID_REQUEST;
            case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case FENCED_MEMBER -> Errors.FENCED_MEMBER_EPOCH;
            case GROUP_NOT_FOUND, WRONG_GROUP_TYPE -> Errors.GROUP_ID_NOT_FOUND;
            case OVERLOADED -> Errors.GROUP_MAX_SIZE_REACHED;
            case GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case TOPIC_NOT_FOUND, PARTITION_OUT_OF_RANGE -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
        };
    }

    @Override
    public Errors notCoordinator(GroupRefusal.NotCoordinator refusal) {
        return Errors.NOT_COORDINATOR;
    }

    /** The requests of classic members are not part of transactions, so they never get this refusal. */
    @Override
    public Errors byTransaction(GroupRefusal.ByTransaction refusal) {
        return Errors.COORDINATOR_NOT_AVAILABLE;
    }

    @Override
    public Errors byPartition(GroupRefusal.ByPartition refusal) {
        boolean moved = refusal.refusal() instanceof Refusal.ByReplica replica
                && (replica.rejection() instanceof Rejection.NotLeader
                        || replica.rejection() instanceof Rejection.LeadershipLost);
        return moved ? Errors.NOT_COORDINATOR : Errors.COORDINATOR_NOT_AVAILABLE;
    }
}
