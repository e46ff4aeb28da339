package io.thalweg.broker.tier;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the segments of one root. A lookup by offset reads at most two directories: that of the newest segment, and
 * that of one page. Exceptions of the {@link TierParts} pass through, and a lookup can then be repeated.
 *
 * <p>The root's first segment overrides the directories: entries that do not end above it have expired or have been
 * replaced, and their objects are never read.
 */
public record TierLog(TierRoot root, TierParts parts) {

    /** The first segment that ends above an offset. The root must have segments, and end above the offset. */
    public TierSegment segmentAt(long offset) {
        TierSegment found = find(offset, Long.MIN_VALUE, segment -> true);
        if (found == null) {
            throw new IllegalArgumentException("no segment ends above offset " + offset);
        }
        return found;
    }

    /** All segments that end above an offset, oldest first. Prefer {@link #visit} for a whole log. */
    public List<TierSegment> segmentsFrom(long offset) {
        List<TierSegment> segments = new ArrayList<>();
        visit(offset, segments::add);
        return segments;
    }

    /** Visits the segments that end above an offset, oldest first, while the visitor returns true. */
    public void visit(long offset, Predicate<TierSegment> visitor) {
        find(offset, Long.MIN_VALUE, visitor.negate());
    }

    /**
     * The base offset of the first batch whose highest create time is at or after a time, but at least
     * {@code fromOffset}. Batches that end at or below {@code fromOffset} are ignored.
     *
     * @return empty if the tier has no such batch
     */
    public OptionalLong offsetForTime(long timeMillis, long fromOffset) {
        TierSegment segment = find(fromOffset, timeMillis, any -> true);
        while (segment != null) {
            for (TierBlock block : parts.index(segment).blocks()) {
                if (block.nextOffset() <= fromOffset || block.maxCreateMillis() < timeMillis) {
                    continue;
                }
                for (RecordBatch batch : RecordBatches.of(parts.block(segment, block))) {
                    if (batch.nextOffset() > fromOffset && batch.maxCreateTimeMillis() >= timeMillis) {
                        return OptionalLong.of(Math.max(fromOffset, batch.baseOffset()));
                    }
                }
            }
            segment = find(segment.nextOffset(), timeMillis, any -> true);
        }
        return OptionalLong.empty();
    }

    /** Offers the segments that end above an offset and reach a create time, in order, until one is accepted. */
    private @Nullable TierSegment find(long offset, long timeMillis, Predicate<TierSegment> accept) {
        TierSegment first = root.first();
        TierSegment last = root.last();
        if (first == null || last == null) {
            return null;
        }
        Predicate<TierSegment> wanted =
                segment -> segment.times().maxCreateMillis() >= timeMillis && accept.test(segment);
        if (first.nextOffset() > offset && wanted.test(first)) {
            return first;
        }
        if (last.totals().maxCreateMillis() < timeMillis) {
            return null;
        }
        return findUpTo(last, Math.max(offset, first.nextOffset()), timeMillis, wanted);
    }

    /** The directory of a page has further pages above the offset only if a search has replaced it. */
    private @Nullable TierSegment findUpTo(
            TierSegment last, long offset, long timeMillis, Predicate<TierSegment> wanted) {
        TierDirectory directory = directoryOf(last, offset);
        long from = offset;
        for (TierDirectory.Page page : directory.pages()) {
            TierSegment found =
                    page.maxCreateMillis() < timeMillis ? null : findUpTo(page.last(), from, timeMillis, wanted);
            if (found != null) {
                return found;
            }
            from = page.last().nextOffset();
        }
        for (TierSegment segment : directory.segments()) {
            if (wanted.test(segment)) {
                return segment;
            }
        }
        return last.nextOffset() > offset && !Holes.isHole(last) && wanted.test(last) ? last : null;
    }

    /** What lies between an offset and a segment. */
    TierDirectory directoryOf(TierSegment segment, long fromOffset) {
        return segment.baseOffset() <= fromOffset
                ? TierDirectory.EMPTY
                : parts.directory(segment).above(fromOffset);
    }
}
