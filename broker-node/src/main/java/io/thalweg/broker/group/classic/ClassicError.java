package io.thalweg.broker.group.classic;

/** How a request of the classic protocol ended. The names are those of Kafka's error codes. */
public enum ClassicError {
    NONE,
    UNKNOWN_MEMBER_ID,
    ILLEGAL_GENERATION,
    FENCED_INSTANCE_ID,
    REBALANCE_IN_PROGRESS,
    INCONSISTENT_GROUP_PROTOCOL,
    INVALID_SESSION_TIMEOUT,
    GROUP_MAX_SIZE_REACHED,
    MESSAGE_TOO_LARGE,

    /** A commit names a share group. */
    GROUP_ID_NOT_FOUND,

    /** Try again: the coordinator is full. */
    COORDINATOR_NOT_AVAILABLE
}
