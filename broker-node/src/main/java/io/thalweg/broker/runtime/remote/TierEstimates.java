package io.thalweg.broker.runtime.remote;

import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.function.ToLongFunction;

/**
 * Interpolates counts from a root, so that lag and size never need the bucket. A record count is exact for the whole
 * tier, and from any offset if every offset holds a record.
 */
public final class TierEstimates {
    private TierEstimates() {}

    /** The records from an offset to the tier end. Never 0 while a record is left. */
    public static long recordsFrom(TierRoot root, long offset) {
        return from(root, offset, root.records(), TierEstimates::records);
    }

    /** The bytes from an offset to the tier end. */
    public static long bytesFrom(TierRoot root, long offset) {
        return from(root, offset, root.bytes(), segment -> segment.layout().dataBytes());
    }

    private static long from(TierRoot root, long offset, long total, ToLongFunction<TierSegment> amount) {
        TierSegment first = root.first();
        TierSegment last = root.last();
        if (first == null || last == null || first.nextOffset() == last.nextOffset()) {
            return share(total, root.records(), root.startOffset(), root.endOffset(), offset);
        }
        long inFirst = amount.applyAsLong(first);
        long inLast = amount.applyAsLong(last);
        long between = root.records() - records(first) - records(last);
        return share(inFirst, records(first), first.baseOffset(), first.nextOffset(), offset)
                + share(total - inFirst - inLast, between, first.nextOffset(), last.baseOffset(), offset)
                + share(inLast, records(last), last.baseOffset(), last.nextOffset(), offset);
    }

    private static long records(TierSegment segment) {
        return segment.totals().recordsEnd() - segment.totals().recordsBefore();
    }

    /** Skipped offsets count as the beginning of their range, because the records after them must not vanish. */
    private static long share(long amount, long records, long start, long end, long offset) {
        if (offset <= start) {
            return amount;
        }
        long offsets = end - start - records >= LostNumbers.MIN_OFFSETS ? Math.max(1, records) : end - start;
        return offset >= end ? 0 : Math.min(amount, (long) Math.ceil((double) amount / offsets * (end - offset)));
    }
}
