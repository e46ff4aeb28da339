package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.runtime.link.DiskSpace;

/**
 * How a request is admitted on a nearly full disk.
 *
 * <p>A refused append ends the term, which interrupts all groups of the partition. A request is therefore refused
 * before it is decided, or not at all: the rows of every decision may use the disk's reserve. The kinds stop at
 * different levels, so that frequent writes leave space for the more important ones.
 */
public enum DiskUse {
    /** Writes no rows, and is always admitted. */
    READ_ONLY(0),
    /** Does not use the reserve. */
    NEEDS_SPACE(Long.MAX_VALUE),
    /**
     * As {@link #NEEDS_SPACE}, unless a shard {@linkplain Shard#needsReserve has work in progress}, which the request
     * may end. The shard then checks {@link Term#isDraining}.
     */
    CHECKED_BY_SHARD(0),
    /** An offset commit of a member. Members commit before they give up partitions, so a rebalance depends on it. */
    MEMBER_COMMIT(192L << 20),
    /** Adds a member, deletes state, or lets the workers of a queue drain a backlog. */
    SHARES_RESERVE(160L << 20),
    /** Continues or ends what was admitted earlier. Admitted for as long as the disk accepts any append. */
    USES_RESERVE(0);

    private final long minFreeBytes;

    DiskUse(long minFreeBytes) {
        this.minFreeBytes = minFreeBytes;
    }

    /** A request that may add a member, or else belongs to an existing one. */
    public static DiskUse ofMembership(boolean newMember) {
        return newMember ? SHARES_RESERVE : USES_RESERVE;
    }

    public static DiskUse ofCommit(boolean byMember) {
        return byMember ? MEMBER_COMMIT : NEEDS_SPACE;
    }

    boolean isRefusedBy(DiskSpace disk) {
        return this != READ_ONLY && disk.nearlyFull() && (disk.tooFullToFollow() || disk.freeBytes() < minFreeBytes);
    }
}
