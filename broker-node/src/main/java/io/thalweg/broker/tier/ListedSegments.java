package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds a partition's objects by their keys and trailers, whether a root references them or not. Blocks, and throws
 * {@link TierFailure}.
 */
record ListedSegments(TierStore store, TierKeys keys, PartitionUid uid) {
    private static final int PAGE_KEYS = 1_000;
    private static final int SIMILAR_KEYS = 16;

    /** How many objects {@link #before} looks for, and the factor by which its range grows. */
    private static final int NEAR_OBJECTS = 256;

    /**
     * The nearest objects that begin below an offset, newest first. A bucket lists only forward, so the listing starts
     * further and further back.
     *
     * @param segmentOffsets the estimated number of offsets in a segment
     */
    List<TierKeys.SegmentName> before(long offset, long segmentOffsets) {
        List<TierKeys.SegmentName> names = new ArrayList<>();
        long distance = 2 * Math.max(1, segmentOffsets);
        for (long end = offset; end > 0 && names.size() < NEAR_OBJECTS; end = offset - distance) {
            distance = distance > offset / NEAR_OBJECTS ? offset : distance * NEAR_OBJECTS;
            names.addAll(0, between(offset - distance, end));
        }
        Collections.reverse(names);
        return names;
    }

    /** The objects that begin at or above one offset and below another, oldest first. */
    List<TierKeys.SegmentName> between(long from, long to) {
        List<TierKeys.SegmentName> names = new ArrayList<>();
        String after = keys.segment(new TierKeys.SegmentName(uid, from, 0, 0));
        List<String> page;
        do {
            page = store.list(keys.partition(uid), after, PAGE_KEYS);
            for (String key : page) {
                TierKeys.SegmentName name = keys.parse(key);
                if (name != null && name.baseOffset() >= to) {
                    return names;
                } else if (name != null && !name.isProducers() && key.equals(keys.segment(name))) {
                    names.add(name);
                }
                after = key;
            }
        } while (page.size() == PAGE_KEYS);
        return names;
    }

    /** Tests for a segment that is probably absent, where a GET would count as a failure. The result may be stale. */
    static boolean isListed(TierStore store, String key) {
        String directory = key.substring(0, key.lastIndexOf('/') + 1);
        return store.list(directory, key.substring(0, key.length() - 1), SIMILAR_KEYS)
                .contains(key);
    }

    /** Null if the object is damaged. A trailer has no checksum, so it must agree with the key, size and index. */
    @Nullable
    TierSegment describe(TierKeys.SegmentName name) {
        String key = keys.segment(name);
        try {
            long position = store.size(key) - SegmentCodec.TRAILER_BYTES;
            byte[] trailer = position < 0 ? new byte[0] : store.get(key, position, SegmentCodec.ENTRY_BYTES);
            if (trailer.length != SegmentCodec.ENTRY_BYTES) {
                return null;
            }
            // Later directories copy this entry, and its times cannot be checked otherwise.
            if (!Arrays.equals(trailer, store.get(key, position, SegmentCodec.ENTRY_BYTES))) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "Two reads of " + key + " differ.");
            }
            TierSegment segment = SegmentCodec.entry(ByteBuffer.wrap(trailer));
            if (!key.equals(keys.segment(uid, segment)) || position < SegmentCodec.trailerPosition(segment)) {
                return null;
            }
            List<TierBlock> blocks =
                    new SegmentReader(store, keys, uid).index(segment).blocks();
            return blocks.get(blocks.size() - 1).nextOffset() == segment.nextOffset() ? segment : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            return null;
        }
    }
}
