package io.thalweg.broker.tier;

/**
 * The sizes that a writer aims for. Readers do not depend on them.
 *
 * @param blockBytes the limit of a block, unless it has only one batch
 * @param segmentBytes a segment ends with the block that reaches this size
 * @param pageEntries the number of segments in a full page
 */
public record SegmentSizes(int blockBytes, int segmentBytes, int pageEntries) {

    public static final SegmentSizes DEFAULT = new SegmentSizes(1 << 20, 64 << 20, 256);

    /** Throws {@code IllegalArgumentException} unless all sizes are positive, and at most 1 GiB. */
    public SegmentSizes {
        if (blockBytes < 1 || segmentBytes < blockBytes || segmentBytes > 1 << 30 || pageEntries < 1) {
            throw new IllegalArgumentException(
                    "blocks of " + blockBytes + " bytes, segments of " + segmentBytes + ", pages of " + pageEntries);
        }
    }
}
