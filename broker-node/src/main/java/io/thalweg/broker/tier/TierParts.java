package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The verified parts of one partition's segments. Parts never change, so an implementation may cache them. */
public interface TierParts {

    TierDirectory directory(TierSegment segment);

    SegmentIndex index(TierSegment segment);

    /** The batches of a block, from position to limit. */
    ByteBuffer block(TierSegment segment, TierBlock block);

    /** A table that the caller may change; null if the segment has no readable one. */
    default @Nullable SegmentProducers producers(TierSegment segment) {
        return null;
    }

    /** As {@link #producers}, at the end of a root, also if all its segments are deleted. */
    default @Nullable SegmentProducers producersAtEnd(TierRoot root) {
        return root.last() == null ? null : producers(root.last());
    }

    /** These parts for one task, with lost directories replaced as far as they can be. */
    default TierParts searching() {
        return this;
    }
}
