package io.thalweg.broker.coordinator;

import java.util.EnumSet;
import java.util.Set;

/**
 * The rules of coordinators, each with a switch for mutation tests: with a rule off, a test must find a violation.
 * Production always runs {@link #ALL}.
 */
public final class CoordinatorRules {
    /** Every rule is on. */
    public static final CoordinatorRules ALL = new CoordinatorRules(EnumSet.noneOf(Rule.class));

    private final Set<Rule> broken;

    private CoordinatorRules(Set<Rule> broken) {
        this.broken = broken;
    }

    /** All rules but these; for tests. */
    public static CoordinatorRules without(Rule rule, Rule... more) {
        return new CoordinatorRules(EnumSet.of(rule, more));
    }

    /** Whether a rule is on. */
    public boolean keeps(Rule rule) {
        return !broken.contains(rule);
    }

    /** One rule each. */
    public enum Rule {
        /** A response without rows needs the lease. */
        LEASE_WITHOUT_ROWS,
        /** A decision without rows waits for all earlier rows. */
        AWAIT_EARLIER_ROWS,
        /** After a failed append, the partition serves again only when the outcome of its appends is known. */
        RESOLVE_BEFORE_SERVING,
        /** A request with an earlier epoch neither adds to the current transaction nor ends it. */
        FENCE_OLD_EPOCH,
        /** A participant is told {@code Added} when its row is committed, not before. */
        ADDED_AFTER_COMMIT,
        /** A version 1 batch is accepted only in a partition that the client has added. */
        VERIFY_PARTICIPANT,
        /** A version 1 client may write to a partition only when no decision of its epoch owes that a marker. */
        ADD_AFTER_MARKER,
        /** The end of a version 2 transaction raises the epoch. */
        END_RAISES_EPOCH,
        /** The producer learns the outcome when it is committed, not before. */
        RESPOND_AFTER_COMMIT,
        /** Markers are sent when the outcome is committed, not before. */
        MARKERS_AFTER_COMMIT,
        /** A decided transaction is kept, and its markers are repeated, until every participant has stored one. */
        KEEP_UNTIL_MARKED,
        /** A participant that asks is told to commit only if the transaction lists it. */
        COMMIT_ONLY_LISTED,
        /** An unknown producer or number is aborted only after a write has proved that the coordinator is current. */
        PROVE_BEFORE_ABORT,
        /** An abort by the coordinator raises the epoch. */
        TIMEOUT_RAISES_EPOCH,
        /** A version 1 request on an abandoned connection is refused. */
        NEWEST_CONNECTION,
        /** Pending offsets are acknowledged only after {@code Added}. */
        OFFSETS_AFTER_ADDED,
        /** Pending offsets of a number that has ended in the group's partition are refused. */
        OFFSETS_ABOVE_ENDED,
        /** Pending offsets of a member that has been replaced are refused. */
        OFFSETS_OF_CURRENT_MEMBER,
        /** A fetch of stable offsets waits for pending ones. */
        FETCH_STABLE_OFFSETS,
        /** A group's partition asks the coordinator about the transactions of its pending offsets. */
        OFFSETS_ASK
    }
}
