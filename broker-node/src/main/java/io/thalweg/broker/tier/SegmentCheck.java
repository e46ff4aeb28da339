package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How far consecutive segments are still in the bucket.
 *
 * @param lastIntact null if not even the first segment was confirmed
 * @param nextEnd the end of the first segment that reaches beyond the checked range; 0 if unknown
 * @param damage why the segment after {@code lastIntact} cannot be found or read; null if there was no such segment
 */
public record SegmentCheck(
        @Nullable TierSegment lastIntact,
        long nextEnd,
        @Nullable TierFailure damage) {
    /**
     * Reads the trailers of the segments that end above one offset, and not above another. Blocks.
     *
     * @param suspects the ends of the segments whose blocks are read too
     * @throws TierFailure if the bucket is unavailable
     */
    public static SegmentCheck of(
            TierRoot root, SegmentReader reader, long from, long to, int maxSegments, Set<Long> suspects) {
        TierSegment intact = null;
        try {
            List<TierSegment> segments = new ArrayList<>();
            new TierLog(root, reader).visit(from, segment -> {
                segments.add(segment);
                return segment.nextOffset() < to && segments.size() < maxSegments;
            });
            for (TierSegment segment : segments) {
                if (segment.nextOffset() > to) {
                    return new SegmentCheck(intact, segment.nextOffset(), null);
                }
                reader.verifyTrailer(segment);
                if (suspects.contains(segment.nextOffset())) {
                    for (TierBlock block : reader.index(segment).blocks()) {
                        var _ = reader.block(segment, block);
                    }
                }
                intact = segment;
            }
            return new SegmentCheck(intact, 0, null);
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            return new SegmentCheck(intact, 0, failure);
        }
    }
}
