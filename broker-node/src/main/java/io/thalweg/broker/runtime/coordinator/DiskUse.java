package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.runtime.link.DiskSpace;

/**
 * How a request is admitted on a nearly full disk.
 *
 * <p>A refused append ends the term, so a single request could keep all transactions from ending. While a shard
 * {@linkplain Shard#needsReserve needs the reserve}, all appends of the partition may therefore use it. The partition
 * is then <em>draining</em>.
 */
public enum DiskUse {
    /** Always admitted. If the disk refuses its rows, the term ends. */
    UNCHECKED,
    /** Refused before it is decided, so that the term continues. The leadership moves to a replica with space. */
    NEEDS_SPACE,
    /** The shard checks {@link Term#isDraining}. Fails as a full disk if that keeps the partition from serving. */
    CHECKED_BY_SHARD,
    /** As {@link #USES_RESERVE} until only a quarter of the reserve is left, and then as {@link #NEEDS_SPACE}. */
    SHARES_RESERVE,
    /** Finishes work in progress, and is repeated until it succeeds. The partition may use the reserve to serve it. */
    USES_RESERVE;

    private static final long SHARED_RESERVE_END_BYTES = 160L << 20;

    /** For the kinds that are refused before they are decided. */
    boolean isRefusedBy(DiskSpace disk) {
        return disk.nearlyFull() && (this == NEEDS_SPACE || disk.freeBytes() < SHARED_RESERVE_END_BYTES);
    }
}
