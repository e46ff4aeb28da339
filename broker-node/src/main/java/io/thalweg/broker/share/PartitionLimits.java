package io.thalweg.broker.share;

/**
 * The bounds of one {@link SharePartition}.
 *
 * @param maxUnfinished the read position waits at this number of unfinished records
 * @param maxUnfinishedWhenFull the same while the coordinator partition or the broker's memory is full. It is above
 *     zero, so that a group that finishes its records is not stopped by the backlog of others
 * @param maxWriteBytes a limit on the rows of one {@link ShareWrite}, which the first page may exceed
 */
public record PartitionLimits(int maxUnfinished, int maxUnfinishedWhenFull, int maxWriteBytes) {
    public static final PartitionLimits DEFAULT = new PartitionLimits(100_000, 256, 512 << 10);
}
