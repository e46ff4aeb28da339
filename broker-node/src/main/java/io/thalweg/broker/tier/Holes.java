package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierSegment;
import org.jspecify.annotations.Nullable;

/**
 * A hole is a directory entry for consecutive segments whose own entries are lost. No object has its key. Its nonce is
 * that of the segment before it, and its link names its last object, so a search can find objects that are put back.
 *
 * <p>A hole is never stored as a segment, because a sweep would delete the objects in its range. It is stored as a
 * page that ends with an empty hole. No release can read the directory of such a page, so none deletes in it.
 */
final class Holes {
    private Holes() {}

    static boolean isHole(TierSegment entry) {
        return entry.layout().dataBytes() == 0;
    }

    /** The hole between two segments. It starts at offset 0 if no earlier segment is known. Its times are bounds. */
    static TierSegment between(@Nullable TierSegment earlier, TierSegment later) {
        TierSegment.Link last = later.layout().previous();
        // Without the trailer's position and checksum, no directory is rebuilt from this link.
        var link = new TierSegment.Link(last.baseOffset(), last.version(), last.nonce(), 0, 0, false);
        long appendMillis = later.times().maxAppendMillis();
        long createMillis = later.totals().maxCreateMillis();
        long records = later.totals().recordsBefore();
        return new TierSegment(
                later.version(),
                earlier == null ? ~last.nonce() : earlier.nonce(),
                earlier == null ? 0 : earlier.nextOffset(),
                later.baseOffset(),
                new TierSegment.Layout(0, 1, 0, 1, 0, link),
                new TierSegment.Times(appendMillis, appendMillis, createMillis),
                new TierSegment.Totals(later.bytesBefore(), records, records, createMillis));
    }

    /** The hole with an earlier end, given the size of the part that is removed. */
    static TierSegment shortened(TierSegment hole, long endOffset, long bytes, long records) {
        TierSegment.Totals old = hole.totals();
        long recordsEnd = old.recordsEnd() - records;
        var totals = new TierSegment.Totals(old.bytesEnd() - bytes, recordsEnd, recordsEnd, old.maxCreateMillis());
        return new TierSegment(
                hole.version(), hole.nonce(), hole.baseOffset(), endOffset, hole.layout(), hole.times(), totals);
    }

    /** An empty hole at the end of a segment. As a root's first entry, it lets sweeps delete exactly up to there. */
    static TierSegment after(TierSegment segment) {
        TierSegment.Totals old = segment.totals();
        return new TierSegment(
                segment.version(),
                segment.nonce(),
                segment.nextOffset(),
                segment.nextOffset(),
                new TierSegment.Layout(0, 1, 0, 1, 0, TierSegment.Link.NONE),
                segment.times(),
                new TierSegment.Totals(old.bytesEnd(), old.recordsEnd(), old.recordsEnd(), old.maxCreateMillis()));
    }

    static TierDirectory.Page asPage(TierSegment hole) {
        long end = hole.nextOffset();
        return new TierDirectory.Page(
                new TierSegment(hole.version(), hole.nonce(), end, end, hole.layout(), hole.times(), hole.totals()),
                hole.times().maxCreateMillis());
    }
}
