package io.thalweg.broker.membership;

/** Whether a broker contributes the vote that the cluster expects of it. */
public enum VoteStatus {
    /** The broker votes, or is not in the voter set. */
    OK,
    /** The voter has no contact with a Raft leader, possibly because there is none. */
    UNCONFIRMED,
    /** The metadata leader reports that this voter does not respond. */
    UNREACHABLE,
    /** The voter set lists this broker under a peer id with which it does not vote. */
    MISSING
}
