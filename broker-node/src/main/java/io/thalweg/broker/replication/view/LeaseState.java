package io.thalweg.broker.replication.view;

/** What a broker knows about its lease, which promises that no other broker has taken over its partitions. */
public enum LeaseState {
    /** The lease holds. */
    HELD,
    /**
     * The lease has expired, but will probably be renewed soon. This proves nothing: a response that needs the lease
     * waits for the renewal, or for a commit.
     */
    GRACE,
    /** No renewal is expected, so requests that need the lease are rejected. */
    NONE
}
