package io.thalweg.broker.runtime.coordinator;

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
    /** Finishes work in progress, and is repeated until it succeeds. The partition may use the reserve to serve it. */
    USES_RESERVE
}
