package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.backup.StoredCut.Exclusion;
import io.thalweg.client.api.copy.ClusterCut;
import java.util.Collection;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored batches of one log that are outside the cut. Their transactions may have been open when they were read,
 * so a cut that does not exclude one must find its outcome. For one thread at a time.
 */
final class Exclusions {
    private static final long ABORTED = -1;

    private final NavigableMap<Long, Exclusion> byOffset = new TreeMap<>();

    Collection<Exclusion> all() {
        return byOffset.values();
    }

    /** Adds a range after all others. */
    void add(Exclusion range) {
        Exclusion last = byOffset.isEmpty() ? range : byOffset.lastEntry().getValue();
        long from = last.to() == range.from() && sameTransaction(last, range) ? last.from() : range.from();
        byOffset.put(from, new Exclusion(from, range.to(), range.producerId(), range.number()));
    }

    private static boolean sameTransaction(Exclusion one, Exclusion other) {
        return one.producerId() == other.producerId() && one.number() == other.number();
    }

    /** The first range whose transaction has ended before a cut, with an outcome that is not known yet. */
    @Nullable
    Exclusion firstEnded(ClusterCut cut) {
        return all().stream()
                .filter(range -> range.producerId() != ABORTED && !cut.excludes(range.producerId(), range.number()))
                .findFirst()
                .orElse(null);
    }

    /** Applies an outcome to all ranges of a transaction. Aborted ones stay excluded. */
    void decide(Exclusion ended, boolean committed) {
        if (committed) {
            all().removeIf(range -> sameTransaction(range, ended));
        } else {
            byOffset.replaceAll((from, range) ->
                    sameTransaction(range, ended) ? new Exclusion(from, range.to(), ABORTED, 0) : range);
        }
    }

    /** @param end not inside a range */
    void retain(long start, long end) {
        all().removeIf(range -> range.to() <= start || range.from() >= end);
        // A restore attaches a tier only if nothing below its end is excluded.
        if (byOffset.lowerKey(start) != null) {
            Exclusion first = byOffset.pollFirstEntry().getValue();
            byOffset.put(start, new Exclusion(start, first.to(), first.producerId(), first.number()));
        }
    }

    /** For a range that was read again below the stable offset, where aborted batches are control batches. */
    void forgetAborted(long from, long to) {
        var last = byOffset.subMap(from, true, to, false).lastEntry();
        byOffset.subMap(from, to).values().removeIf(range -> range.producerId() == ABORTED);
        if (last != null
                && last.getValue().producerId() == ABORTED
                && last.getValue().to() > to) {
            byOffset.put(to, new Exclusion(to, last.getValue().to(), ABORTED, 0));
        }
    }

    /** As {@code LogCut.excluded}. */
    NavigableMap<Long, Long> ranges() {
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        all().forEach(range -> ranges.put(range.from(), range.to()));
        return ranges;
    }
}
