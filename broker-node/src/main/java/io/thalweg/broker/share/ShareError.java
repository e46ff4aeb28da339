package io.thalweg.broker.share;

/** Why a request about a share group failed. */
public enum ShareError {
    INVALID_REQUEST,
    INVALID_SETTING,
    /** The name belongs to a consumer group. */
    WRONG_GROUP_TYPE,
    GROUP_NOT_FOUND,
    /** The group has members, or unfinished records that prevent a change of its order. */
    GROUP_NOT_EMPTY,
    UNKNOWN_MEMBER,
    FENCED_MEMBER,
    LIMIT_REACHED,
    /** This broker does not coordinate the group. Nothing was changed. */
    NOT_COORDINATOR,
    /** The coordinator is absent, overloaded or did not respond. The request may have taken effect; repeat it. */
    COORDINATOR_UNAVAILABLE,
    /** This broker does not lead the partition, or has lost its lease. An acknowledgement may have taken effect. */
    NOT_LEADER,
    UNKNOWN_PARTITION,
    DISK_FULL,
    /** A batch cannot be read. */
    CORRUPT_BATCH
}
