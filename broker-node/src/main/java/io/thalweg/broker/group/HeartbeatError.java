package io.thalweg.broker.group;

/** How a request of a heartbeat member ended, named as Kafka's protocol names it. */
public enum HeartbeatError {
    NONE,
    /** The member gives up its partitions and joins again. */
    UNKNOWN_MEMBER_ID,
    /** The member gives up its partitions and joins again. */
    FENCED_MEMBER_EPOCH,
    /** Of a commit: the partitions are not the member's under that epoch. */
    STALE_MEMBER_EPOCH,
    /** Final: another process has taken over the static id. */
    FENCED_INSTANCE_ID,
    /** Final: the process that has the static id has not left. */
    UNRELEASED_INSTANCE_ID,
    /** Final: the group has members of the classic protocol, or is a share group. */
    GROUP_ID_NOT_FOUND,
    /** Final: no further member is let in. */
    GROUP_MAX_SIZE_REACHED,
    /** Final: another member has the id. */
    INVALID_REQUEST
}
