package io.thalweg.broker.group.classic;

/** The bounds and waiting times of classic groups; docs/design/coordinator.md lists them. */
final class ClassicLimits {
    static final int MIN_SESSION_MILLIS = 1_000;
    /** Kafka's: static members use long sessions to outlast a restart. */
    static final int MAX_SESSION_MILLIS = 1_800_000;

    /** An empty group waits so long after its newest member, so that those that start together rebalance once. */
    static final int INITIAL_DELAY_MILLIS = 500;

    static final int MAX_INITIAL_DELAY_MILLIS = 3_000;

    /** How long tools still see a group that has neither members nor offsets. */
    static final int EMPTY_GROUP_MILLIS = 600_000;

    static final int MAX_MEMBERS = 2_000;
    static final int MAX_PROTOCOLS = 32;
    /** Of one coordinator partition; the oldest goes first. */
    static final int MAX_OFFERED_IDS = 2_000;

    /** Of one profile. With its assignment it must fit into one batch. */
    static final int MAX_MEMBER_BYTES = 2 << 20;
    /** Of all profiles of a group, and again of all its assignments: each kind is written as one batch. */
    static final int MAX_GROUP_BYTES = 6 << 20;
    /** Of all groups of one coordinator partition. */
    static final int MAX_SHARD_BYTES = 48 << 20;
    /** New members leave so much of that to those that are there, for their metadata and assignments. */
    static final int RESERVED_BYTES = 16 << 20;
    /** What a group counts for without its members. */
    static final int GROUP_BYTES = 1_024;

    /** The shortest life of a generation that ends because a held partition is released. */
    static final long RELEASE_INTERVAL_MILLIS = 3_000;

    /** How many partitions that were removed from its assignments a group remembers. */
    static final int MAX_WITHHELD = 10_000;

    private ClassicLimits() {}
}
