package io.thalweg.broker.tier;

import java.util.List;

/** The blocks of one segment, in offset order and without gaps. */
public record SegmentIndex(List<TierBlock> blocks) {

    public SegmentIndex {
        blocks = List.copyOf(blocks);
    }

    /** The first block that ends above an offset, which must be below the segment's end. */
    public TierBlock blockAt(long offset) {
        for (TierBlock block : blocks) {
            if (block.nextOffset() > offset) {
                return block;
            }
        }
        throw new IllegalArgumentException("offset " + offset + " is beyond the segment");
    }
}
