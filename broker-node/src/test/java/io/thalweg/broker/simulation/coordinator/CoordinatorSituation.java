package io.thalweg.broker.simulation.coordinator;

/** A rare situation of a coordinator partition that some seed must reach. */
public enum CoordinatorSituation {
    DECISION_KEPT,
    DECISION_LOST,
    DEPOSED_COORDINATOR_ASKED,
    APPEND_REFUSED,
    COMMIT_AFTER_TIMEOUT,
    RESTORED_FROM_SNAPSHOT,
    DISK_RESERVE_USED
}
