package io.thalweg.broker.runtime.remote;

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
        return from(
                root,
                offset,
                root.records(),
                segment -> segment.totals().recordsEnd() - segment.totals().recordsBefore());
    }

    /** The bytes from an offset to the tier end. */
    public static long bytesFrom(TierRoot root, long offset) {
        return from(root, offset, root.bytes(), segment -> segment.layout().dataBytes());
    }

    private static long from(TierRoot root, long offset, long total, ToLongFunction<TierSegment> amount) {
        TierSegment first = root.first();
        TierSegment last = root.last();
        if (first == null || last == null || first.nextOffset() == last.nextOffset()) {
            return share(total, root.startOffset(), root.endOffset(), offset);
        }
        long inFirst = amount.applyAsLong(first);
        long inLast = amount.applyAsLong(last);
        return share(inFirst, first.baseOffset(), first.nextOffset(), offset)
                + share(total - inFirst - inLast, first.nextOffset(), last.baseOffset(), offset)
                + share(inLast, last.baseOffset(), last.nextOffset(), offset);
    }

    private static long share(long amount, long start, long end, long offset) {
        if (offset <= start) {
            return amount;
        }
        return offset >= end ? 0 : (long) Math.ceil((double) amount / (end - start) * (end - offset));
    }
}
