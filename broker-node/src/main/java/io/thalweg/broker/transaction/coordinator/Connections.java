package io.thalweg.broker.transaction.coordinator;

/**
 * The rule against late requests of version 1. Their epoch does not tell which transaction they belong to, but a late
 * request arrives on a connection that the client has abandoned. A broker numbers its Kafka connections in the order in
 * which it accepts them. A coordinator takes a version 1 request only on a connection that is not older than the last
 * one on which it heard that producer, or, if it has not heard the producer, on one that is newer than its own term.
 */
public final class Connections {
    /** In place of the number of a connection, for requests to which the rule does not apply. */
    public static final long NONE = 0;

    private Connections() {}
}
