package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.BatchValidator;
import io.thalweg.broker.record.EpochOffset;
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
 * The only gaps that follow a producer's batch are those of a quorum recovery, which begin a leader epoch.
 *
 * <p>Neither the scan nor the cache may grow with the log, so long ranges are estimated. A count that is far from the
 * next known span reads one span, and takes it as a sample for up to an eighth of that distance. A full cache joins
 * spans up to an eighth of their distance from the end, and a count that starts in such a span interpolates.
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

    /** Up to this distance, every span is read. */
    private static final long DEFAULT_EXACT_BYTES = 128L << 20;

    /** An estimated span covers at most one of so many parts of its distance from the end. */
    private static final int DISTANCE_PARTS = 8;

    /** A sample stands for a range only if their bytes per offset differ by at most this fraction. */
    private static final double SAMPLE_TOLERANCE = 0.2;

    private static final int MAX_SPANS = 256;

    /** Whole batches, from one offset to below the other; an estimate may end inside a batch. */
    private record Span(long first, long next, long bytes, long holes, boolean estimated) {

        Span with(Span after) {
            return new Span(first, after.next, bytes + after.bytes, holes + after.holes, estimated || after.estimated);
        }

        Span asEstimate() {
            return new Span(first, next, bytes, holes, true);
        }

        long offsets() {
            return next - first;
        }
    }

    private final long leaderEpoch;
    private final long maxScanBytes;
    private final long exactBytes;
    private final ConcurrentNavigableMap<Long, Span> spans = new ConcurrentSkipListMap<>();

    /** No batch at or above this offset is a copy. */
    private final AtomicLong producedFrom = new AtomicLong(Long.MAX_VALUE);

    CopyHoles(long leaderEpoch) {
        this(leaderEpoch, DEFAULT_SCAN_BYTES, DEFAULT_EXACT_BYTES);
    }

    /** @param maxScanBytes limit for one count; the next count continues the scan */
    CopyHoles(long leaderEpoch, long maxScanBytes, long exactBytes) {
        this.leaderEpoch = leaderEpoch;
        this.maxScanBytes = maxScanBytes;
        this.exactBytes = exactBytes;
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
    long between(long from, long to, LogicalLog log, boolean compacted, EpochHistory epochs) {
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
            long next = Math.min(to, span.next());
            if (span.holes() == 0 || (span.first() == offset && span.next() == next)) {
                holes += span.holes();
            } else {
                holes += span.estimated() ? scan.interpolate(span, offset, next) : scan.read(offset, next);
            }
            offset = span.next();
        }
        if (spans.size() > MAX_SPANS) {
            joinDistantSpans();
        }
        return holes + (epochs.recoveryEpoch() == 0 ? 0 : skipped(offset, to, log, epochs.entries()));
    }

    /** The offsets of a range that are in the gaps at the beginning of epochs. A short epoch is not worth a read. */
    private static long skipped(long from, long to, LogicalLog log, List<EpochOffset> epochs) {
        long holes = 0;
        for (int index = 0; index < epochs.size(); index++) {
            long first = epochs.get(index).firstOffset();
            long end = index + 1 < epochs.size()
                    ? Math.min(to, epochs.get(index + 1).firstOffset())
                    : to;
            long start = Math.max(from, first);
            if (start < end && end - first > BatchValidator.MAX_RECORDS) {
                holes += endOfGaps(start, end, log) - start;
            }
        }
        return holes;
    }

    private static long endOfGaps(long from, long to, LogicalLog log) {
        List<BatchOutline> candidates = new ArrayList<>();
        log.store().outline(log.id(), from, to, batch -> mayBeGap(batch) && candidates.add(batch) && isWide(batch));
        long end = from;
        for (BatchOutline batch : candidates) {
            end = isWide(batch) || isGap(batch, log) ? batch.nextOffset() : end;
        }
        return end;
    }

    /** Only the last batch of a recovery's gap can be narrow. */
    private static boolean isWide(BatchOutline batch) {
        return batch.nextOffset() - batch.baseOffset() > BatchValidator.MAX_RECORDS;
    }

    private static boolean isGap(BatchOutline outline, LogicalLog log) {
        LogSlice slice = log.store().read(log.id(), outline.baseOffset(), outline.nextOffset(), 1);
        RecordBatch batch = slice.isEmpty() ? null : RecordBatch.wrap(slice.batches());
        return batch != null && batch.isControl() && batch.isCopy();
    }

    /** Leaves a number of spans that is logarithmic in their bytes. */
    private void joinDistantSpans() {
        long distanceBytes = 0;
        Span later = null;
        for (Span span : spans.descendingMap().values()) {
            if (later != null
                    && span.next() == later.first()
                    && span.bytes() + later.bytes() <= distanceBytes / DISTANCE_PARTS) {
                Span joined = span.with(later).asEstimate();
                spans.put(joined.first(), joined);
                spans.remove(later.first(), later);
                later = joined;
            } else {
                distanceBytes += later == null ? 0 : later.bytes();
                later = span;
            }
        }
    }

    /** Joins adjacent spans if they are small or have no holes, so that a growing log does not grow the cache. */
    private void remember(Span span) {
        Map.Entry<Long, Span> lower = spans.lowerEntry(span.first());
        Span kept = span;
        if (lower != null && lower.getValue().next() == span.first()) {
            Span joined = lower.getValue().with(span);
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
            long bytes = batches.stream().mapToLong(BatchOutline::length).sum();
            Span span = new Span(first, next, bytes, holes, false);
            if (first < producedFrom.get()) {
                span = extrapolated(span, limit);
                remember(span);
            }
            return span;
        }

        /** Extends a full span over a range that resembles it. A long gap resembles nothing, so it is read. */
        private Span extrapolated(Span sample, long limit) {
            long end = Math.min(limit, producedFrom.get());
            long distanceBytes = sample.bytes() < SPAN_BYTES ? 0 : bytesBetween(sample.next(), end);
            if (distanceBytes <= exactBytes) {
                return sample;
            }
            for (long times = distanceBytes / DISTANCE_PARTS / sample.bytes(); times > 0; times /= 2) {
                if (sample.offsets() > (end - sample.next()) / times) {
                    continue;
                }
                long next = sample.next() + times * sample.offsets();
                long bytes = bytesBetween(sample.next(), next);
                if (Math.abs(bytes - times * sample.bytes()) <= SAMPLE_TOLERANCE * bytes) {
                    return sample.with(new Span(sample.next(), next, bytes, times * sample.holes(), true));
                }
            }
            return sample;
        }

        /** Estimates the holes in a part of a span. Records are spread more evenly over bytes than over offsets. */
        long interpolate(Span span, long from, long to) {
            double records = (double) (span.offsets() - span.holes()) * bytesBetween(from, to) / span.bytes();
            return Math.max(0, Math.min(span.holes(), to - from - Math.round(records)));
        }

        private long bytesBetween(long from, long to) {
            costBytes += 2 * INDEX_ROW_COST_BYTES;
            long below = log.store().bytesBelow(log.id(), from);
            return Math.max(0, log.store().bytesBelow(log.id(), to) - below);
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
