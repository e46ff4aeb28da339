package io.thalweg.broker.tier;

import io.thalweg.broker.log.ReaderHold;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Applies the log start and the topic's retention to a root. It only computes the next root; {@link TierGarbage}
 * deletes the objects after that root is committed.
 *
 * @param tailBytes the size of the log above the tier end, which counts toward the size limit
 * @param hold a segment with a record that a reader needs expires only by the topic's own limits
 */
public record TierExpiry(
        TierRoot root, long logStart, RetentionLimits limits, long tailBytes, UnfinishedJobs jobs, ReaderHold hold) {

    /** For a partition whose readers hold no records. */
    public TierExpiry(TierRoot root, long logStart, RetentionLimits limits, long tailBytes, UnfinishedJobs jobs) {
        this(root, logStart, limits, tailBytes, jobs, ReaderHold.NONE);
    }

    public TierExpiry heldBy(ReaderHold readers) {
        return new TierExpiry(root, logStart, limits, tailBytes, jobs, readers);
    }

    /** The end of the first segment if it has expired; otherwise 0. */
    public long expiredEnd() {
        TierSegment first = root.first();
        return first != null && hasExpired(first) ? first.nextOffset() : 0;
    }

    private RetentionLimits limitsOf(TierSegment segment) {
        return hold.limitsUpTo(segment.nextOffset(), limits);
    }

    /** For a partition that no scheduled queue reads. */
    public TierExpiry(TierRoot root, long logStart, RetentionLimits limits, long tailBytes) {
        this(root, logStart, limits, tailBytes, UnfinishedJobs.Uniform.NO_QUEUE);
    }

    /** The end of the {@link JobSegment} of a root, which lacks the expired records; 0 if it has none. */
    public static long mergedEnd(TierRoot root) {
        TierSegment first = root.first();
        return first != null && JobSegment.isMerged(first) ? first.nextOffset() : 0;
    }

    /** Whether the whole first segment is trimmed or has expired. */
    public boolean dropsFirst() {
        TierSegment first = root.first();
        return first != null && (first.nextOffset() <= logStart || hasExpired(first));
    }

    /**
     * Whether the root alone shows that all segments can go, given that the batches after them have expired. If its
     * two segments are not in the order of their times, only {@link #expire} can tell.
     */
    public boolean expiresWithTail() {
        TierSegment first = root.first();
        TierSegment last = root.last();
        // The totals that 0.4.0 wrote can omit the first segment.
        if (first != null && holdsJobs(first)) {
            return false;
        }
        if (last != null && followsScheduled(last) && jobs.overlaps(root.startOffset(), root.endOffset())) {
            return false;
        }
        if (first == null || last == null || tailBytes >= limits.keepBytes()) {
            return true;
        }
        long firstMillis = first.times().maxAppendMillis();
        long lastMillis = last.times().maxAppendMillis();
        return (limits.isFromTheFuture(firstMillis) && limits.isFromTheFuture(lastMillis))
                || (firstMillis <= lastMillis && hasExpired(last));
    }

    /** Whether a wrong clock stamped the first segment, so that only later segments can tell its age. */
    public boolean isAgeUnknown() {
        TierSegment first = root.first();
        return first != null
                && first.nextOffset() < root.endOffset()
                && limits.isFromTheFuture(first.times().maxAppendMillis());
    }

    /** Whether the first segment has a batch that expired more than this long ago. */
    public boolean hasBatchExpiredFor(long millis) {
        TierSegment first = root.first();
        return first != null
                && first.times().minAppendMillis() + millis < limitsOf(first).appendedBeforeMillis()
                && !holdsJobs(first);
    }

    /** The next root, without the segments that are wholly trimmed or expired. Reads directories. */
    public TierRoot expire(TierParts parts) {
        // As in the local log, a segment from the future expires with the next one that has a plausible time.
        Deque<TierSegment> kept = new ArrayDeque<>();
        new TierLog(root, parts).visit(logStart, segment -> {
            if (hasExpired(segment)) {
                kept.clear();
                return true;
            }
            if (kept.isEmpty()) {
                kept.add(segment);
            }
            return limits.isFromTheFuture(segment.times().maxAppendMillis()) && !holdsJobs(segment);
        });
        return kept.isEmpty() ? root.emptied() : startingWith(atOrBefore(kept.getFirst(), parts));
    }

    /** A root cannot begin with a hole, so an empty entry precedes it until it expires. */
    private TierSegment atOrBefore(TierSegment kept, TierParts parts) {
        if (!Holes.isHole(kept)) {
            return kept;
        }
        TierSegment segment = kept;
        while (Holes.isHole(segment) && !segment.equals(root.first())) {
            segment = new TierLog(root, parts).segmentAt(segment.baseOffset() - 1);
        }
        if (Holes.isHole(segment)) {
            // Fails with the damage. The same root would otherwise be committed in every pass.
            var _ = parts.index(kept);
        }
        return Holes.after(segment);
    }

    /**
     * As {@link #expire}, and replaces the first remaining segment if it has trimmed or expired batches.
     *
     * @param send stores the replacement, or throws an exception
     */
    public TierRoot erase(TierParts parts, long nonce, Consumer<SegmentUpload> send) {
        TierRoot expired = expire(parts);
        TierSegment first = expired.first();
        if (first == null || first.nextOffset() <= logStart || hasExpired(first)) {
            return expired;
        }
        StoredBatches batches = new StoredBatches(parts, first);
        long start = batches.retainedFrom(
                logStart, holdsJobs(first) ? RetentionLimits.bySize(Long.MAX_VALUE) : limitsOf(first));
        if (start == first.baseOffset()) {
            return expired;
        }
        if (start == first.nextOffset()) {
            return new TierExpiry(root, start, limits, tailBytes, jobs, hold).expire(parts);
        }
        SegmentUpload replacement = batches.copyFrom(start, expired.version(), nonce);
        send.accept(replacement);
        return startingWith(replacement.segment());
    }

    /** The next root, in which a segment replaces everything up to its end. */
    public TierRoot startingWith(TierSegment first) {
        TierSegment last = first.nextOffset() == root.endOffset() ? first : root.last();
        return root.next(first, last, root.endOffset(), root.endChain());
    }

    /** Whether only unfinished jobs keep the first segment. */
    public boolean isHeldByJobs() {
        TierSegment first = root.first();
        return first != null && isPastLimits(first) && holdsJobs(first);
    }

    private boolean hasExpired(TierSegment segment) {
        return isPastLimits(segment) && !holdsJobs(segment);
    }

    boolean isPastLimits(TierSegment segment) {
        long bytesAfter = Objects.requireNonNull(root.last()).totals().bytesEnd()
                - segment.totals().bytesEnd();
        return limitsOf(segment).passes(segment.times().maxAppendMillis(), bytesAfter + tailBytes);
    }

    /** Whether a segment may have an unfinished job that is scheduled, or that waits for one with its key. */
    boolean holdsJobs(TierSegment segment) {
        long end = segment.nextOffset();
        long first = Math.max(logStart, segment.baseOffset());
        if (first >= end || !followsScheduled(segment)) {
            return false;
        }
        return limits.isScheduled(
                        segment.times().maxAppendMillis(), segment.times().maxCreateMillis())
                ? jobs.overlaps(first, end)
                : jobs.mayWaitForKey(first, end);
    }

    private boolean followsScheduled(TierSegment segment) {
        return limits.isScheduled(
                segment.times().maxAppendMillis(), segment.totals().maxCreateMillis());
    }
}
