package io.thalweg.client.api.admin.recovery;

/** The status of a replica in the metadata. */
public enum ReplicaStanding {
    /** The replica is out of sync, and may lack committed records. */
    OUTSIDE,
    /** The replica is in sync: it has every committed record. */
    VALIDATED,
    /** The replica was in sync, but may have lost records since. It cannot lead, and does not count as in sync. */
    SUSPECT,
    /** A status that this version of the library does not know. */
    UNKNOWN
}
