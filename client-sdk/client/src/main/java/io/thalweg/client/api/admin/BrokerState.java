package io.thalweg.client.api.admin;

/** The state of a broker. */
public enum BrokerState {
    /** The broker has no active session, and leads no partitions. */
    FENCED,
    ACTIVE,
    /** The broker is transferring its partition leadership to other brokers. */
    DRAINING,
    /** A state that this version of the library does not know. */
    UNKNOWN
}
