package io.thalweg.broker.replication.view;

import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;

/**
 * Where a partition's records in object storage end.
 *
 * @param offset the offset after the last uploaded batch; never decreases
 * @param chain chain hash of everything below the offset
 * @param retained whether the clients' log start is below the offset
 * @param appendMillis the latest append time in the last segment; 0 if there is none
 * @param inherited whether the partition was created with this tier end
 */
public record TierEnd(long offset, long chain, boolean retained, long appendMillis, boolean inherited) {
    /** The tier end of a partition that has uploaded nothing. */
    public static final TierEnd NONE = new TierEnd(0, 0, false, 0, false);

    public static TierEnd of(Partition partition) {
        TierRoot root = partition.tier();
        boolean retained = !root.isEmpty() && partition.trimmedTo() < root.endOffset();
        long appendMillis = root.last() == null ? 0 : root.last().times().maxAppendMillis();
        boolean inherited = root.inheritance().endOffset() == root.endOffset();
        return root.endOffset() == 0
                ? NONE
                : new TierEnd(root.endOffset(), root.endChain(), retained, appendMillis, inherited);
    }
}
