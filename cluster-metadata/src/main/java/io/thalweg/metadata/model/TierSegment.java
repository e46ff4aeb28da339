package io.thalweg.metadata.model;

/**
 * Describes an immutable object with consecutive batches of one partition.
 *
 * @param version the root version for which the segment was uploaded; part of its key
 * @param nonce the random part of its key
 * @param nextOffset the offset after its last record
 */
public record TierSegment(
        long version, long nonce, long baseOffset, long nextOffset, Layout layout, Times times, Totals totals) {

    /** The sizes of the object's three sections, the CRC-32C of the last two, and the directory's fallback. */
    public record Layout(
            int dataBytes, int indexBytes, int indexCrc, int directoryBytes, int directoryCrc, Link previous) {
        public Layout {
            Require.that(dataBytes >= 0 && indexBytes >= 0 && directoryBytes >= 0, "a section has a negative size");
        }
    }

    /**
     * Locates the trailer of the preceding segment, from which a lost directory is rebuilt.
     *
     * @param endsPage whether the preceding segment is the last of a full page
     */
    public record Link(
            long baseOffset, long version, long nonce, int trailerPosition, int trailerCrc, boolean endsPage) {

        /** The link of a segment that was written as the first. */
        public static final Link NONE = new Link(0, 0, 0, 0, 0, false);
    }

    /** The bounds of the batches' timestamps, in milliseconds since 1970. */
    public record Times(long minAppendMillis, long maxAppendMillis, long maxCreateMillis) {}

    /**
     * Running totals over the partition's segments, before and after this one.
     *
     * @param maxCreateMillis an upper bound of the create times in this segment and those that its directory lists
     */
    public record Totals(long bytesEnd, long recordsBefore, long recordsEnd, long maxCreateMillis) {}

    public TierSegment {
        Require.atLeast(version, 1, "segment version");
        Require.atLeast(baseOffset, 0, "segment base offset");
        Require.atLeast(nextOffset, baseOffset, "segment end offset");
    }

    /** The running total of bytes before this segment. */
    public long bytesBefore() {
        return totals.bytesEnd() - layout.dataBytes();
    }
}
