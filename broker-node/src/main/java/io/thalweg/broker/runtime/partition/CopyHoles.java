package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the holes in a restored or mirrored log: the offsets without a record, in gaps and in sparse batches.
 *
 * <p>The log is scanned on demand, in spans, and each span once. Copied batches precede all batches of producers, so
 * the first batch of a producer ends the scan; for a log that is no copy, that is the only read. Gaps are visible in
 * the index, but sparse batches are not. A span is therefore read if it may contain a gap or the topic is compacted.
 *
 * <p>Valid for one leader epoch, in which committed batches do not change. Thread-safe: concurrent scans may leave
 * overlapping spans, each of which is correct.
 */
final class CopyHoles {

    /** A count that starts inside a span with holes reads the rest of that span again. */
    static final int SPAN_BYTES = 256 << 10;

    private static final long DEFAULT_SCAN_BYTES = 128L << 20;

    /** What an index row is charged against the scan limit. */
    private static final int INDEX_ROW_COST_BYTES = 1 << 10;

    private static final int MAX_GAP_BYTES = 256;

    /** Whole batches, from one offset to below the other. */
    private record Span(long first, long next, long bytes, long holes) {}

    private final long leaderEpoch;
    private final long maxScanBytes;
    private final ConcurrentNavigableMap<Long, Span> spans = new ConcurrentSkipListMap<>();

    /** No batch at or above this offset is a copy. */
    private final AtomicLong producedFrom = new AtomicLong(Long.MAX_VALUE);

    CopyHoles(long leaderEpoch) {
        this(leaderEpoch, DEFAULT_SCAN_BYTES);
    }

    /** @param maxScanBytes limit for one count; the next count continues the scan */
    CopyHoles(long leaderEpoch, long maxScanBytes) {
        this.leaderEpoch = leaderEpoch;
        this.maxScanBytes = maxScanBytes;
    }

    long leaderEpoch() {
        return leaderEpoch;
    }

    /**
     * Returns the number of holes in a range, or fewer if the scan limit is reached.
     *
     * @param from at or above the cut
     * @param to a batch boundary at or below the high watermark
     */
    long between(long from, long to, LogicalLog log, boolean compacted) {
        Long oldestNeeded = spans.floorKey(log.layout().cut());
        if (oldestNeeded != null) {
            spans.headMap(oldestNeeded).clear();
        }
        Scan scan = new Scan(log, compacted);
        long holes = 0;
        long offset = from;
        while (offset < Math.min(to, producedFrom.get())) {
            Long nextKnown = spans.higherKey(offset);
            long limit = nextKnown == null ? to : Math.min(to, nextKnown);
            Map.Entry<Long, Span> known = spans.floorEntry(offset);
            Span span = known != null && known.getValue().next() > offset ? known.getValue() : scan.span(offset, limit);
            if (span == null) {
                offset = limit;
                continue;
            }
            boolean whole = span.first() == offset && span.next() <= to;
            holes += whole || span.holes() == 0 ? span.holes() : scan.read(offset, Math.min(to, span.next()));
            offset = span.next();
        }
        return holes;
    }

    /** Joins adjacent spans if they are small or have no holes, so that a growing log does not grow the cache. */
    private void remember(Span span) {
        Map.Entry<Long, Span> lower = spans.lowerEntry(span.first());
        Span kept = span;
        if (lower != null && lower.getValue().next() == span.first()) {
            Span before = lower.getValue();
            Span joined =
                    new Span(before.first(), span.next(), before.bytes() + span.bytes(), before.holes() + span.holes());
            kept = joined.holes() == 0 || joined.bytes() <= SPAN_BYTES ? joined : span;
        }
        spans.put(kept.first(), kept);
    }

    /** The reads of one count. */
    private final class Scan {
        private final LogicalLog log;
        private final boolean compacted;
        private long costBytes;

        /** Until copied records are seen, batches are read one at a time. */
        private boolean sawCopy;

        private boolean incomplete;

        Scan(LogicalLog log, boolean compacted) {
            this.log = log;
            this.compacted = compacted;
        }

        /** Scans from the batch that contains an offset. Null at the scan limit, or if retention removed the batch. */
        @Nullable
        Span span(long offset, long limit) {
            List<BatchOutline> batches = costBytes < maxScanBytes ? outline(offset, limit) : List.of();
            if (batches.isEmpty()) {
                return null;
            }
            long first = batches.get(0).baseOffset();
            long next = batches.get(batches.size() - 1).nextOffset();
            boolean mayHaveHoles = !sawCopy || compacted || batches.stream().anyMatch(CopyHoles::mayBeGap);
            long holes = mayHaveHoles ? read(first, next) : 0;
            if (incomplete || first > offset) {
                return null;
            }
            Span span = new Span(
                    first,
                    next,
                    batches.stream().mapToLong(BatchOutline::length).sum(),
                    holes);
            if (first < producedFrom.get()) {
                remember(span);
            }
            return span;
        }

        private List<BatchOutline> outline(long offset, long limit) {
            List<BatchOutline> batches = new ArrayList<>();
            long[] bytes = {0};
            log.store().outline(log.id(), offset, limit, batch -> {
                batches.add(batch);
                bytes[0] += batch.length();
                return sawCopy && bytes[0] < SPAN_BYTES;
            });
            costBytes += (long) batches.size() * INDEX_ROW_COST_BYTES;
            return batches;
        }

        /** Returns the number of holes from any offset to a batch boundary. */
        long read(long from, long to) {
            long holes = 0;
            long offset = from;
            while (offset < to) {
                LogSlice slice = log.store().read(log.id(), offset, to, SPAN_BYTES);
                if (slice.isEmpty()) {
                    incomplete = true;
                    break;
                }
                for (RecordBatch batch : RecordBatches.of(slice.batches())) {
                    costBytes += batch.length();
                    holes += holesIn(batch, Math.max(from, batch.baseOffset()));
                }
                offset = slice.nextOffset();
            }
            return holes;
        }

        private long holesIn(RecordBatch batch, long from) {
            if (batch.isControl()) {
                return batch.isCopy() ? batch.nextOffset() - from : 0;
            }
            if (!batch.isCopy()) {
                producedFrom.accumulateAndGet(batch.baseOffset(), Math::min);
                return 0;
            }
            sawCopy = true;
            return batch.nextOffset() - from - RecordCount.inBatch(batch, from);
        }
    }

    private static boolean mayBeGap(BatchOutline batch) {
        return batch.maxCreateTimeMillis() == 0 && batch.length() <= MAX_GAP_BYTES;
    }
}
