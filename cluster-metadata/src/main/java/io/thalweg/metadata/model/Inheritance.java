package io.thalweg.metadata.model;

import java.util.List;

/**
 * The part of a tier that a restore has attached. To <em>adopt</em> a segment is to copy it to the partition's own
 * prefix.
 *
 * @param endOffset the batches below it have the checksums, epochs and producers of another topic; never changes
 * @param adoptedTo the segments below this offset are adopted or have expired
 * @param origins where the other inherited segments are, newest first; several if the source was itself attached
 */
public record Inheritance(long endOffset, long adoptedTo, List<TierOrigin> origins) {

    public static final int MAX_ORIGINS = 4;

    public static final Inheritance NONE = new Inheritance(0, 0, List.of());

    public Inheritance {
        Require.atLeast(adoptedTo, 0, "adopted offset");
        Require.atLeast(endOffset, adoptedTo, "inherited end");
        Require.that(origins.isEmpty() == (adoptedTo == endOffset), "origins are listed until all is adopted");
        origins = List.copyOf(origins);
    }

    /** Whether the partition still needs an origin. */
    public boolean isAttached() {
        return !origins.isEmpty();
    }

    /** The same inheritance, with nothing left to adopt below an offset. */
    public Inheritance adopted(long offset) {
        long next = Math.min(offset, endOffset);
        return next <= adoptedTo ? this : new Inheritance(endOffset, next, next == endOffset ? List.of() : origins);
    }

    /** The origins that may have a segment; none if it is under the partition's own prefix. */
    public List<TierOrigin> originsOf(long baseOffset, long version) {
        return baseOffset < adoptedTo || baseOffset >= endOffset
                ? List.of()
                : origins.stream().filter(origin -> version <= origin.version()).toList();
    }
}
