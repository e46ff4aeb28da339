package io.thalweg.client.api.producer;

/** Determines when a record is acknowledged. */
public enum Acks {
    /**
     * Every in-sync replica has stored the record durably. This is the default, and the only level at which an
     * acknowledged record is guaranteed to survive the loss of a broker.
     */
    ALL,
    /** The leader has stored the record durably. */
    LEADER,
    /** The leader has accepted the record. Neither its durability nor its offset is guaranteed. */
    NONE
}
