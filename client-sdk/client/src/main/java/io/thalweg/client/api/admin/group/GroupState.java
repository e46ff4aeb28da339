package io.thalweg.client.api.admin.group;

/** The state of a consumer group. */
public enum GroupState {
    /** The group has committed offsets but no members. */
    EMPTY,
    /** Every member has confirmed its assignment. */
    STABLE,
    /** A rebalance is in progress. */
    ASSIGNING,
    /** A state that this version of the library does not know. */
    UNKNOWN
}
