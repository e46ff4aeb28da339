package io.thalweg.broker.tier;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the segments of a root's next version. Call {@link #add} for each segment, send all of them, and then
 * propose {@link #root}. For one thread.
 */
public final class SegmentWriter {

    private final TierRoot root;
    private final long logStart;
    private final SegmentSizes sizes;
    private final LongSupplier random;
    private @Nullable TierSegment first;
    private @Nullable TierSegment last;
    private SegmentProducers producers;

    /** The directory of the next segment. */
    private TierDirectory directory = TierDirectory.EMPTY;

    /**
     * Reads the directory and the producers of the newest segment, if they are needed.
     *
     * @param logStart the log start to be proposed; if it has reached the tier end, the old segments are dropped
     * @param random gives the nonces that make keys unique
     */
    public SegmentWriter(TierRoot root, TierParts parts, long logStart, SegmentSizes sizes, LongSupplier random) {
        this.root = root;
        this.logStart = logStart;
        this.sizes = sizes;
        this.random = random;
        this.producers = SegmentProducers.startingAt(Math.max(logStart, root.endOffset()));
        TierSegment oldest = root.first();
        TierSegment newest = root.last();
        if (oldest != null && newest != null && logStart < root.endOffset()) {
            first = oldest;
            last = newest;
            directory = new TierLog(root, parts)
                    .directoryOf(newest, oldest.nextOffset())
                    .after(newest, sizes.pageEntries());
        }
        // Above the tier end, records have expired without an upload, and the table would have outdated sequences.
        if (logStart <= root.endOffset()) {
            producers = Objects.requireNonNullElse(parts.producersAtEnd(root), producers);
        }
    }

    /**
     * Scans the batches of one segment, which may end before {@code endOffset}.
     *
     * @param fromOffset the end of the previous segment, or the log start if there is none
     * @param endOffset a batch boundary above {@code fromOffset}, and at most the last stable offset
     * @throws SourceChangedException if the log does not have the batches, or they would leave a gap or an overlap
     */
    public SegmentUpload add(BatchSource source, Predicate<RecordBatch> aborted, long fromOffset, long endOffset) {
        SegmentScan scan = new SegmentScan(source, aborted, producers);
        scan.read(fromOffset, endOffset, sizes.blockBytes(), sizes.segmentBytes());
        if (first != null) {
            // Retention must know that these records may wait for a job in the first segment.
            scan.follow(first.times().maxCreateMillis());
        }
        SegmentUpload upload = scan.finish(
                root.version() + 1,
                random.getAsLong(),
                directory,
                scan.bytes() + (last == null ? 0 : last.totals().bytesEnd()),
                scan.records() + (last == null ? 0 : last.totals().recordsEnd()));
        TierSegment segment = upload.segment();
        if (last == null ? segment.baseOffset() > logStart : segment.baseOffset() != last.nextOffset()) {
            throw new SourceChangedException(fromOffset);
        }
        first = first == null ? segment : first;
        last = segment;
        directory = directory.after(segment, sizes.pageEntries());
        return upload;
    }

    /** The root with all added segments, given the log's chain hash at the end of the last one. */
    public TierRoot root(long endChain) {
        return root.next(first, last, last == null ? root.endOffset() : last.nextOffset(), endChain);
    }
}
