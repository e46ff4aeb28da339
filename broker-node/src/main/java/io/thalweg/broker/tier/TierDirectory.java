package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * What precedes a segment, oldest first. Entries may have expired since the segment was written; {@link TierLog}
 * ignores those.
 *
 * @param pages the full pages before the segment's own page
 * @param segments the earlier segments of the segment's own page
 */
public record TierDirectory(List<Page> pages, List<TierSegment> segments) {

    static final TierDirectory EMPTY = new TierDirectory(List.of(), List.of());

    public TierDirectory {
        pages = List.copyOf(pages);
        segments = List.copyOf(segments);
    }

    /** The directory of the next segment, given the segment that contains this directory. */
    TierDirectory after(TierSegment owner, int pageEntries) {
        List<TierSegment> page = new ArrayList<>(segments);
        page.add(owner);
        List<Page> full = new ArrayList<>(pages);
        // A search returns everything before a hole as pages.
        while (!page.isEmpty() && Holes.isHole(page.get(0))) {
            full.add(Holes.asPage(page.remove(0)));
        }
        if (page.size() < pageEntries) {
            return new TierDirectory(full, page);
        }
        full.add(new Page(
                owner,
                page.stream()
                        .mapToLong(entry -> entry.times().maxCreateMillis())
                        .max()
                        .orElseThrow()));
        return new TierDirectory(full, List.of());
    }

    /** Whether a search has left a range of offsets without segments, which a later search may find. */
    public boolean hasHole() {
        return segments.stream().anyMatch(Holes::isHole);
    }

    long maxCreateMillis() {
        return LongStream.concat(
                        pages.stream().mapToLong(Page::maxCreateMillis),
                        segments.stream().mapToLong(entry -> entry.times().maxCreateMillis()))
                .max()
                .orElse(Long.MIN_VALUE);
    }

    /** Only the entries that end above an offset. */
    TierDirectory above(long offset) {
        return new TierDirectory(
                pages.stream().filter(page -> page.last().nextOffset() > offset).toList(),
                segments.stream().filter(entry -> entry.nextOffset() > offset).toList());
    }

    /** A full page. The directory of its last segment lists its other segments. */
    public record Page(TierSegment last, long maxCreateMillis) {}
}
