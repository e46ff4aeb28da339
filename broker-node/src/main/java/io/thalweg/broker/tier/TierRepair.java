package io.thalweg.broker.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds where a root with a lost segment must be uploaded again. Each segment lists its predecessors, so all later
 * segments are replaced too.
 *
 * @param logStart below the tier end
 * @param localStart the local log has every batch from here to the tier end
 * @param released the root's segment that ends at {@code localStart}, if known; the lost objects may be needed to find
 *     it
 * @param suspects as in {@link SegmentCheck#of}
 */
public record TierRepair(
        TierRoot root,
        long logStart,
        long localStart,
        @Nullable TierSegment released,
        Set<Long> suspects) {
    /**
     * Returns the root without the segments to replace, or null if none of the local records is missing from the
     * bucket. Blocks.
     *
     * @throws TierFailure if the bucket is unavailable, the local log starts inside the first lost segment, or a
     *     repair would hide earlier objects
     */
    public @Nullable TierRoot intactPart(SegmentReader reader, BatchSource local, Predicate<RecordBatch> aborted) {
        SegmentCheck check = SegmentCheck.of(
                root, reader, Math.max(logStart, localStart), root.endOffset(), Integer.MAX_VALUE, suspects);
        TierFailure damage = check.damage();
        if (damage == null) {
            return null;
        }
        TierSegment last = check.lastIntact();
        if (last == null && localStart <= logStart) {
            return new TierRoot(root.version(), logStart, 0, null, null, root.inheritance());
        }
        if (last == null) {
            last = released != null ? released : new TierLog(root, reader).segmentAt(localStart - 1);
            if (Holes.isHole(last) && !wouldHideObjects(last, reader)) {
                last = withoutLocalPart(last, local, aborted);
            } else if (last.nextOffset() != localStart) {
                throw damage;
            }
        }
        // An erasure may have replaced the released segment.
        TierSegment first = requireNonNull(root.first());
        return new TierRoot(
                root.version(),
                last.nextOffset(),
                0,
                first,
                last.nextOffset() == first.nextOffset() ? first : last,
                root.inheritance());
    }

    /** A shortened hole excludes the lost objects, so putting them back would no longer prove the earlier ones. */
    private boolean wouldHideObjects(TierSegment hole, SegmentReader reader) {
        long from = Math.max(hole.baseOffset(), requireNonNull(root.first()).nextOffset());
        return hole.nextOffset() > localStart
                && reader.listed().between(from, localStart).stream()
                        .anyMatch(name -> !DirectorySearch.isProven(name.nonce(), hole));
    }

    /** Measures the local part of a hole, because retention by size depends on the running totals. */
    private TierSegment withoutLocalPart(TierSegment hole, BatchSource local, Predicate<RecordBatch> aborted) {
        long bytes = 0;
        long records = 0;
        for (long offset = localStart; offset < hole.nextOffset(); ) {
            var scan = new SegmentScan(local, aborted, SegmentProducers.startingAt(offset));
            scan.read(
                    offset, hole.nextOffset(), SegmentSizes.DEFAULT.blockBytes(), SegmentSizes.DEFAULT.segmentBytes());
            bytes += scan.bytes();
            records += scan.records();
            offset = scan.nextOffset();
        }
        return Holes.shortened(hole, localStart, bytes, records);
    }
}
