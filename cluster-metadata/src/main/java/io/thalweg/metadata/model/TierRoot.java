package io.thalweg.metadata.model;

import org.jspecify.annotations.Nullable;

/**
 * The fixed-size pointer to the part of a partition that is in object storage. Records below
 * {@link Partition#trimmedTo} are deleted, even if a segment still contains them.
 *
 * @param version increases by one with each commit
 * @param endOffset the offset after the last uploaded record; never decreases
 * @param endChain the log's chain hash at {@code endOffset}
 * @param first the oldest segment, or null if there is none; after an erasure, it replaces the directory's entry
 * @param last the newest segment, whose directory leads to all others; null if there is none
 */
public record TierRoot(
        long version,
        long endOffset,
        long endChain,
        @Nullable TierSegment first,
        @Nullable TierSegment last,
        Inheritance inheritance) {

    /** The root of a partition that has never committed to the tier. */
    public static final TierRoot NONE = new TierRoot(0, 0, 0, null, null);

    public TierRoot {
        Require.atLeast(version, 0, "root version");
        Require.atLeast(endOffset, 0, "tier end");
        Require.that((first == null) == (last == null), "a root has both a first and a last segment, or neither");
        if (first != null && last != null) {
            Require.atLeast(version, Math.max(first.version(), last.version()), "root version");
            Require.that(last.nextOffset() == endOffset, "the last segment must end at the tier end");
            Require.atLeast(endOffset, first.nextOffset(), "tier end");
        }
        inheritance = inheritance.adopted(first == null ? endOffset : first.baseOffset());
    }

    /** A root that has inherited nothing. */
    public TierRoot(
            long version, long endOffset, long endChain, @Nullable TierSegment first, @Nullable TierSegment last) {
        this(version, endOffset, endChain, first, last, Inheritance.NONE);
    }

    /** The same version, with another inheritance. */
    public TierRoot inheriting(Inheritance next) {
        return new TierRoot(version, endOffset, endChain, first, last, next);
    }

    /** Whether the root has no segments. */
    public boolean isEmpty() {
        return last == null;
    }

    /** The base offset of the first segment, or the tier end if there is none. Never above the log start. */
    public long startOffset() {
        return first == null ? endOffset : first.baseOffset();
    }

    /** The size of the batches in all segments. */
    public long bytes() {
        return first == null || last == null ? 0 : last.totals().bytesEnd() - first.bytesBefore();
    }

    /** The number of visible records in all segments. */
    public long records() {
        return first == null || last == null
                ? 0
                : last.totals().recordsEnd() - first.totals().recordsBefore();
    }

    /** The next version, with other contents. */
    public TierRoot next(
            @Nullable TierSegment nextFirst, @Nullable TierSegment nextLast, long nextEnd, long nextChain) {
        return new TierRoot(version + 1, nextEnd, nextChain, nextFirst, nextLast, inheritance);
    }

    /** The next version, without segments. */
    public TierRoot emptied() {
        return next(null, null, endOffset, endChain);
    }

    /** The next version, with the same contents. Committing it makes abandoned uploads deletable. */
    public TierRoot unchanged() {
        return next(first, last, endOffset, endChain);
    }
}
