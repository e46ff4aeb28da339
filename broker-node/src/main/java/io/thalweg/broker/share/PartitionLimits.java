package io.thalweg.broker.share;

import java.util.Set;

/**
 * The bounds of one {@link SharePartition}.
 *
 * @param maxUnfinished the read position waits at this number of unfinished records
 * @param maxUnfinishedWhenFull the same while the coordinator partition or the broker's memory is full. It is above
 *     zero, so that a group that finishes its records is not stopped by the backlog of others
 * @param maxWriteBytes a limit on the rows of one {@link ShareWrite}, which the first page may exceed
 * @param brokenRules empty, except in mutation tests
 */
public record PartitionLimits(
        int maxUnfinished, int maxUnfinishedWhenFull, int maxWriteBytes, Set<ShareRule> brokenRules) {
    public static final PartitionLimits DEFAULT = new PartitionLimits(100_000, 256, 512 << 10);

    public PartitionLimits(int maxUnfinished, int maxUnfinishedWhenFull, int maxWriteBytes) {
        this(maxUnfinished, maxUnfinishedWhenFull, maxWriteBytes, Set.of());
    }

    public boolean keeps(ShareRule rule) {
        return !brokenRules.contains(rule);
    }
}
