package io.thalweg.broker.share;

/**
 * A rule of partition leaders that mutation tests can switch off, see {@link PartitionLimits#keeps}. The simulation
 * must then find a violation. Production keeps all rules.
 */
public enum ShareRule {
    /** A dying record is finished only when its dead letter is acknowledged. */
    FINISH_AFTER_DEAD_LETTER,
    /** Even a response without records waits until the group's start is stored. */
    STORE_START,
    /** A receipt from before a reset does not count. */
    CHECK_STATE_EPOCH,
    /** The response to an acknowledgement that finishes a record waits for a write. */
    ACK_AFTER_WRITE,
    /** So does the response to a repeated accept, a renewal or any other acknowledgement. */
    EVERY_ACK_AFTER_WRITE,
    /** A write without a response is repeated. */
    REPEAT_FAILED_WRITE,
    /** A fenced owner discards its state. */
    STOP_WHEN_FENCED,
    /** Each write has a higher sequence, so that the coordinator refuses a delayed one. */
    NUMBER_WRITES,
    /** Only a leader with a lease delivers. */
    DELIVER_WITH_LEASE,
    /** An inherited lock allows for a late delivery by the earlier owner. */
    TIME_FOR_RESERVATIONS,
    /** A keyed record is delivered only when its lock is stored. */
    DELIVER_AFTER_WRITE,
    /** A record whose reservation has lapsed is not delivered. */
    DELIVER_WHILE_RESERVED,
    /** The receipt of an earlier delivery does not end the current lock. */
    CHECK_DELIVERY_COUNT,
    /** The locks of keyed records outlast their member's connection. */
    LOCKS_OUTLAST_CONNECTION,
    /** A locked record outlasts a trim. */
    LOCKS_OUTLAST_TRIM,
    /** A record waits for the earlier records of its key. */
    ORDER_BY_KEY,
    /** A scheduled record waits for its time. */
    WAIT_UNTIL_DUE,
    /** A released record waits for its back-off. */
    BACK_OFF,
    /** The lock of a native worker is stored even if the record has no key. */
    STORE_NATIVE_LOCKS,
    /** A record that is due waits behind a deferred record of its key. */
    DEFER_BEHIND_KEY
}
