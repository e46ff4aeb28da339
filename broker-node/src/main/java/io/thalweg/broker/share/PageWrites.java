package io.thalweg.broker.share;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns the changes of a {@link SharePartition} into writes, one at a time.
 *
 * <p>The changed pages are encoded together as a snapshot, whose number is a ticket. A large snapshot takes several
 * writes, in page order. If only some of them are stored, the state is still consistent: the read position passes only
 * stored pages, and a record's lock is never stored before the end of the earlier record of its key. A record can
 * move between a range and a {@link DeferredBlock}, so a block is written together with the pages of its offsets.
 * The pages of a {@link KeyFilter} are written after the records that they describe, and deleted before them.
 */
final class PageWrites {
    /** The key and framing of a page's row, with the longest group name. */
    static final int ROW_OVERHEAD_BYTES = 320;

    private static final Comparator<Long> PAGE_ORDER =
            Comparator.comparingLong(PageWrites::firstOffsetOf).thenComparing(Comparator.reverseOrder());

    private static final Comparator<Long> FILTER_FIRST =
            Comparator.comparing((Long page) -> !KeyFilter.isPage(page)).thenComparing(PAGE_ORDER);

    private record Position(long read, long startOffset, long unfinished) {}

    private record Snapshot(Position position, NavigableMap<Long, byte[]> unstoredPages) {}

    private final ShareKey key;
    private final long stateEpoch;
    private final long ownerEpoch;
    private final UnfinishedRanges ranges;
    private final DeferredRecords deferred;
    private final ShareTotals totals;
    private final PartitionLimits limits;
    /** The pages that have a row once the snapshot is stored. */
    private final Set<Long> pagesWithRows;

    private final long startTicket;
    private Position stored;
    private long snapshotTotals;
    private long snapshotTicket;
    private long storedTicket;
    private long sequence;
    private boolean requested;
    private @Nullable Snapshot snapshot;
    private @Nullable ShareWrite inProgress;

    PageWrites(
            ShareKey key,
            ShareState state,
            long readPosition,
            UnfinishedRanges ranges,
            DeferredRecords deferred,
            ShareTotals totals,
            PartitionLimits limits) {
        this.key = key;
        this.ranges = ranges;
        this.deferred = deferred;
        this.totals = totals;
        this.limits = limits;
        stateEpoch = state.stateEpoch();
        ownerEpoch = state.ownerEpoch();
        pagesWithRows = new HashSet<>(state.pages().keySet());
        stored = positionAt(readPosition);
        snapshotTotals = totals.sum();
        requested = state.readPosition().isEmpty();
        startTicket = requested ? 1 : 0;
    }

    private Position positionAt(long read) {
        return new Position(
                read, Math.min(ranges.startOffset(read), deferred.next(0)), ranges.records() + deferred.records());
    }

    private static long firstOffsetOf(long page) {
        if (page == SharePages.TOTALS_PAGE || KeyFilter.isPage(page)) {
            return Long.MAX_VALUE;
        }
        return DeferredBlock.isPage(page) ? DeferredBlock.baseOfPage(page) : SharePages.firstOffsetOf(page);
    }

    long request() {
        requested = true;
        return snapshotTicket + 1;
    }

    long startTicket() {
        return isStored(startTicket) ? 0 : startTicket;
    }

    long storedTicket() {
        return storedTicket;
    }

    boolean isStored(long ticket) {
        return ticket <= storedTicket;
    }

    boolean isNeeded() {
        return inProgress == null && (requested || snapshot != null);
    }

    boolean isClean(long readPosition) {
        return !requested
                && snapshot == null
                && !ranges.hasChangedPages()
                && !deferred.hasChangedPages()
                && stored.read() == readPosition;
    }

    ShareWrite next(long readPosition) {
        if (inProgress != null) {
            throw new IllegalStateException("A write is in progress");
        }
        Snapshot current = snapshot == null ? takeSnapshot(readPosition) : snapshot;
        snapshot = current;
        Map<Long, byte[]> pages = new HashMap<>();
        Position position = current.position();
        long bytes = 0;
        for (Map.Entry<Long, byte[]> page : current.unstoredPages().entrySet()) {
            bytes += page.getValue().length + ROW_OVERHEAD_BYTES;
            if (bytes > limits.maxWriteBytes()
                    && !pages.isEmpty()
                    && !pages.containsKey(DeferredBlock.pageOf(firstOffsetOf(page.getKey())))) {
                boolean leads = KeyFilter.isPage(page.getKey()) && page.getValue().length == 0;
                position = leads ? stored : positionBefore(page.getKey(), position);
                break;
            }
            pages.put(page.getKey(), page.getValue());
        }
        sequence++;
        ShareWrite write = new ShareWrite(
                key,
                stateEpoch,
                ownerEpoch,
                sequence,
                position.read(),
                position.startOffset(),
                position.unfinished(),
                pages);
        inProgress = write;
        return write;
    }

    /** Returns the position of a write that leaves this page and the later ones to the next write. */
    private Position positionBefore(long page, Position target) {
        if (firstOffsetOf(page) == Long.MAX_VALUE) {
            return target;
        }
        long read = Math.max(stored.read(), Math.min(target.read(), firstOffsetOf(page)));
        return new Position(read, stored.startOffset(), Math.max(stored.unfinished(), target.unfinished()));
    }

    private Snapshot takeSnapshot(long readPosition) {
        Map<Long, byte[]> pages = new HashMap<>();
        BiConsumer<Long, byte[]> add = (page, content) -> {
            if (content.length > 0) {
                pagesWithRows.add(page);
                pages.put(page, content);
            } else if (pagesWithRows.remove(page)) {
                pages.put(page, content);
            }
        };
        ranges.takeChangedPages().forEach(page -> add.accept(page, SharePages.encode(page, ranges)));
        deferred.takeChangedPages(readPosition, add);
        if (totals.sum() != snapshotTotals) {
            snapshotTotals = totals.sum();
            pages.put(SharePages.TOTALS_PAGE, SharePages.encode(totals));
        }
        requested = false;
        snapshotTicket++;
        NavigableMap<Long, byte[]> sorted = new TreeMap<>(deferred.filter().isStored() ? PAGE_ORDER : FILTER_FIRST);
        sorted.putAll(pages);
        return new Snapshot(positionAt(readPosition), sorted);
    }

    void stored() {
        ShareWrite write = inProgress;
        Snapshot current = snapshot;
        if (write == null || current == null) {
            throw new IllegalStateException("No write is in progress");
        }
        inProgress = null;
        stored = new Position(write.readPosition(), write.startOffset(), write.unfinished());
        write.pages().keySet().forEach(current.unstoredPages()::remove);
        if (current.unstoredPages().isEmpty()) {
            snapshot = null;
            storedTicket = snapshotTicket;
        }
    }

    void failed() {
        inProgress = null;
    }
}
