package io.thalweg.broker.runtime.share;

import io.thalweg.broker.share.LockGrant;
import io.thalweg.broker.share.OffsetRange;
import io.thalweg.broker.share.SharePartition;
import io.thalweg.broker.share.ShareTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The available records that one request can take at once: their content is cached, and they fit its limits. Offsets
 * that turn out to have no record are finished along the way. Used only on the share thread.
 */
final class Selection {
    private final SharePartition partition;
    private final RecordSource source;
    private final AcquireRequest request;
    private final long undeliveredFrom;

    private final List<OffsetRange> ranges = new ArrayList<>();
    private final List<Piece> pieces = new ArrayList<>();
    private final List<OffsetRange> damaged = new ArrayList<>(0);
    private @Nullable String damage;
    private long bytes;
    private boolean full;
    private boolean needsRead;
    private boolean removedAny;

    private Selection(SharePartition partition, RecordSource source, AcquireRequest request, long undeliveredFrom) {
        this.partition = partition;
        this.source = source;
        this.request = request;
        this.undeliveredFrom = undeliveredFrom;
    }

    /** @param undeliveredFrom no record from this offset on has been delivered, so all have the same delivery count */
    static Selection of(
            SharePartition partition,
            RecordSource source,
            AcquireRequest request,
            long undeliveredFrom,
            ShareTime now) {
        Selection selection = new Selection(partition, source, request, undeliveredFrom);
        for (OffsetRange range : selection.candidates(now)) {
            long offset = range.first();
            while (offset <= range.last() && !selection.full && !selection.needsRead) {
                offset = selection.examine(offset, range.last() + 1);
            }
        }
        return selection;
    }

    private List<OffsetRange> candidates(ShareTime now) {
        List<OffsetRange> found = partition.peek(request.maxRecords(), now);
        if (found.isEmpty() || !request.mayExceed() || partition.settings().orderedByKey()) {
            return found;
        }
        long last = found.get(found.size() - 1).last();
        Span span = source.spanAt(last);
        Piece piece = span == null ? null : span.pieceFrom(last);
        if (piece == null || piece.first() > last || piece.end() == last + 1) {
            return found;
        }
        long count = piece.end() - 1 - last;
        for (OffsetRange range : found) {
            count += range.count();
        }
        List<OffsetRange> extended = new ArrayList<>();
        for (OffsetRange range : partition.peek((int) Math.min(count, Integer.MAX_VALUE), now)) {
            if (range.first() < piece.end()) {
                extended.add(new OffsetRange(range.first(), Math.min(range.last(), piece.end() - 1)));
            }
        }
        return extended;
    }

    /** Handles some offsets from {@code offset} to below {@code limit}, and returns where to continue. */
    private long examine(long offset, long limit) {
        Span span = source.spanAt(offset);
        if (span == null) {
            return read(offset, false);
        }
        Piece piece = span.pieceFrom(offset);
        if (piece == null || piece.first() > offset) {
            long end = Math.min(limit, piece == null ? span.end() : piece.first());
            partition.removeMissing(offset, end - 1);
            removedAny = true;
            return end;
        }
        long end = Math.min(limit, piece.end());
        if (piece.damage() != null) {
            damage = piece.damage();
            damaged.add(new OffsetRange(offset, piece.end() - 1));
            return end;
        }
        if (isWhole(piece, offset, end) && (piece.isUnpacked() || offset >= undeliveredFrom)) {
            return take(piece, offset, fits(piece.batch().length()) ? end : offset);
        }
        if (!piece.isUnpacked()) {
            // The limit on locks has cut the batch. The next request may be able to take it without unpacking.
            full = request.mayExceed() && !ranges.isEmpty() && offset >= undeliveredFrom;
            return full ? offset : read(offset, true);
        }
        long next = offset;
        while (next < end && fits(Piece.sizeOf(piece.recordAt(next)))) {
            next++;
        }
        return take(piece, offset, next);
    }

    private boolean isWhole(Piece piece, long first, long end) {
        return request.member() != null && piece.isWholeBatch() && first == piece.first() && end == piece.end();
    }

    private boolean fits(int size) {
        full = bytes > 0 && bytes + size > request.maxBytes();
        bytes += full ? 0 : Math.max(1, size);
        return !full;
    }

    private long read(long offset, boolean unpack) {
        source.want(offset, unpack);
        needsRead = true;
        return offset;
    }

    private long take(Piece piece, long first, long end) {
        if (end > first) {
            boolean adjacent =
                    !ranges.isEmpty() && ranges.get(ranges.size() - 1).last() + 1 == first;
            ranges.add(
                    new OffsetRange(adjacent ? ranges.remove(ranges.size() - 1).first() : first, end - 1));
            pieces.add(piece);
        }
        return end;
    }

    List<OffsetRange> ranges() {
        return ranges;
    }

    long bytes() {
        return bytes;
    }

    /** Whether the request can take no more bytes. */
    boolean isFull() {
        return full;
    }

    /** Whether further available records must be read first. */
    boolean needsRead() {
        return needsRead;
    }

    /** Whether offsets were finished, so that another selection may find more. */
    boolean removedAny() {
        return removedAny;
    }

    /** Available records that cannot be read. */
    List<OffsetRange> damaged() {
        return damaged;
    }

    String damage() {
        return String.valueOf(damage);
    }

    /** Returns the content of the selected records that were locked. */
    List<Acquired.Part> partsOf(List<LockGrant.Locked> locked) {
        List<Acquired.Part> parts = new ArrayList<>();
        int index = 0;
        for (LockGrant.Locked range : locked) {
            long offset = range.first();
            while (offset <= range.last()) {
                while (pieces.get(index).end() <= offset) {
                    index++;
                }
                Piece piece = pieces.get(index);
                long end = Math.min(piece.end(), range.last() + 1);
                addParts(parts, piece, offset, end, range);
                offset = end;
            }
        }
        return parts;
    }

    private void addParts(List<Acquired.Part> parts, Piece piece, long first, long end, LockGrant.Locked lock) {
        if (isWhole(piece, first, end)) {
            parts.add(new Acquired.WholeBatch(piece.batch(), lock.deliveryCount()));
            return;
        }
        for (long offset = first; offset < end; offset++) {
            parts.add(new Acquired.Single(
                    offset, lock.deliveryCount(), lock.attempt(), lock.suspect(), piece.recordAt(offset)));
        }
    }
}
