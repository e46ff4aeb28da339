package io.thalweg.broker.tier;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the expired segments at the start of a tier by one that has only their blocks with unfinished jobs, so that
 * a distant job does not keep everything after it. Gaps take the other offsets. Use once; blocks, and throws
 * {@link TierFailure}.
 */
public final class JobSegment {
    /** The low half of the nonce of such a segment: "JOBS". */
    private static final int MARK = 0x4a4f4253;

    /** Keeps the result within one PUT. Further segments stay until jobs have finished. */
    private static final int MAX_KEPT_BYTES = 256 << 20;

    private final TierExpiry expiry;
    private final TierParts parts;
    private final BatchSeed seed;

    /** Consecutive ranges, by their end. */
    private final NavigableMap<Long, Piece> pieces = new TreeMap<>();

    private long startOffset = -1;
    private long keptBytes;
    private long maxCreateMillis = Long.MIN_VALUE;
    private @Nullable Range range;
    private volatile Predicate<RecordBatch> abortedInLastRead = batch -> false;

    /** One kept block, or removed records that end in this segment. */
    private record Piece(TierSegment segment, @Nullable StoredBatches kept) {}

    /**
     * The segments to replace. They end with a removed block, because every reader below their end is told of a loss.
     */
    private record Range(TierSegment last, long keptBytes, long maxCreateMillis) {}

    public JobSegment(TierExpiry expiry, TierParts parts, BatchSeed seed) {
        this.expiry = expiry;
        this.parts = parts;
        this.seed = seed;
    }

    /**
     * Returns null unless the replacement frees {@code minBytes}, and as much as it copies.
     *
     * @param endOffset later segments stay, as does the last one, which has the directory and the producers
     */
    public @Nullable SegmentUpload prepare(long endOffset, long minBytes, long nonce) {
        TierRoot root = expiry.root();
        new TierLog(root, parts)
                .visit(
                        expiry.logStart(),
                        segment -> segment.nextOffset() <= Math.min(endOffset, root.endOffset() - 1)
                                && !Holes.isHole(segment)
                                && expiry.isPastLimits(segment)
                                && add(segment));
        Range replaced = range;
        if (replaced == null) {
            return null;
        }
        TierSegment last = replaced.last();
        // The last gap may have grown into a later segment.
        pieces.put(last.nextOffset(), new Piece(last, null));
        long bytes =
                last.totals().bytesEnd() - Objects.requireNonNull(root.first()).bytesBefore();
        if (bytes - replaced.keptBytes() < Math.max(minBytes, replaced.keptBytes())) {
            return null;
        }
        SegmentProducers producers = SegmentProducers.startingAt(last.nextOffset());
        var scan = new SegmentScan(
                (from, end, maxBytes, memory) -> read(from), batch -> abortedInLastRead.test(batch), producers);
        scan.read(startOffset, last.nextOffset(), 0, Integer.MAX_VALUE);
        scan.follow(replaced.maxCreateMillis());
        // The kept batches have outdated sequences.
        producers.table().expire(Long.MAX_VALUE);
        return scan.finish(
                root.version() + 1,
                marked(nonce),
                TierDirectory.EMPTY,
                last.totals().bytesEnd(),
                last.totals().recordsEnd());
    }

    /** Returns whether another segment may follow. */
    private boolean add(TierSegment segment) {
        maxCreateMillis = Math.max(maxCreateMillis, segment.totals().maxCreateMillis());
        if (!expiry.holdsJobs(segment)) {
            remove(segment, segment.nextOffset());
            return true;
        }
        var batches = new StoredBatches(parts, segment);
        // The latest timestamp marks the result as one with jobs, even if its own job has finished.
        boolean hasLatest = false;
        for (TierBlock block : batches.blocks()) {
            boolean latest =
                    !hasLatest && block.maxCreateMillis() == segment.times().maxCreateMillis();
            long first = Math.max(expiry.logStart(), block.baseOffset());
            if (first < block.nextOffset()
                    && (latest || (block.records() > 0 && expiry.jobs().overlaps(first, block.nextOffset())))) {
                hasLatest |= latest;
                startOffset = pieces.isEmpty() ? block.baseOffset() : startOffset;
                keptBytes += block.length();
                pieces.put(block.nextOffset(), new Piece(segment, batches));
            } else {
                remove(segment, block.nextOffset());
            }
        }
        return keptBytes < MAX_KEPT_BYTES;
    }

    private void remove(TierSegment segment, long endOffset) {
        if (pieces.isEmpty()) {
            return;
        }
        if (pieces.lastEntry().getValue().kept() == null) {
            pieces.pollLastEntry();
        }
        pieces.put(endOffset, new Piece(segment, null));
        if (endOffset == segment.nextOffset()) {
            range = new Range(segment, keptBytes, maxCreateMillis);
        }
    }

    private LogSlice read(long offset) {
        Map.Entry<Long, Piece> piece = Objects.requireNonNull(pieces.higherEntry(offset));
        StoredBatches kept = piece.getValue().kept();
        abortedInLastRead = kept == null ? batch -> false : kept::isAbortedInLastRead;
        return kept == null ? gaps(offset, piece.getKey(), piece.getValue().segment()) : kept.readBlock(offset);
    }

    /** The gaps get the epoch of the last removed batch, which a reader that stands after them has seen. */
    private LogSlice gaps(long from, long to, TierSegment segment) {
        long epoch = RecordBatch.wrap(
                        new StoredBatches(parts, segment).readBlock(to - 1).batches())
                .leaderEpoch();
        List<RecordBatch> gaps = new ArrayList<>();
        for (long offset = from; offset < to; offset = gaps.get(gaps.size() - 1).nextOffset()) {
            RecordBatch gap = CopiedBatches.wideGap(offset, to, seed, 0);
            gap.stamp(offset, epoch, 0);
            gaps.add(gap);
        }
        ByteBuffer bytes =
                ByteBuffer.allocate(gaps.stream().mapToInt(RecordBatch::length).sum());
        gaps.forEach(gap -> bytes.put(gap.bytes()));
        return new LogSlice(from, to, bytes.flip());
    }

    /** The offset from which a partition lacks no records because of such a replacement. */
    public static long completeFrom(Partition partition) {
        TierSegment first = partition.tier().first();
        return Math.max(partition.trimmedTo(), first != null && isMerged(first) ? first.nextOffset() : 0);
    }

    static boolean isMerged(TierSegment segment) {
        return (int) segment.nonce() == MARK;
    }

    static long marked(long nonce) {
        return (nonce << Integer.SIZE) | MARK;
    }
}
