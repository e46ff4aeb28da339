package io.thalweg.client.api.access;

/** Determines how the cluster applies authentication and ACLs. */
public enum AccessMode {
    /** Only the calls of {@link AccessAdmin} are checked. */
    OPEN,
    /** All requests are checked but allowed. Requests that would be denied are recorded. */
    OBSERVE,
    /** Requests that no ACL allows are denied. */
    ENFORCE
}
