package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Compares a root with a listing of its partition. Blocks, and throws {@link TierFailure}. */
public record MissingSegments(TierStore store, TierKeys keys, PartitionUid uid, TierRoot root) {
    /**
     * Returns the last segment that a page should list but that cannot be read, or null. A listing does not show that
     * an object is archived, so the oldest segment is read too.
     */
    public @Nullable DamagedSegment lastIn(String afterKey, TierGarbage.Progress page) {
        return lastIn(afterKey, page.afterKey(), page.listed());
    }

    /** @param lastKey null if the page is the last */
    public @Nullable DamagedSegment lastIn(String afterKey, @Nullable String lastKey, List<String> page) {
        var reader =
                SegmentReader.ofStored(store, keys, uid, root.inheritance()).searching();
        Set<String> listed = Set.copyOf(page);
        TierKeys.SegmentName start = keys.parse(afterKey);
        Deque<TierSegment> suspects = new ArrayDeque<>();
        try {
            new TierLog(root, reader).visit(start == null ? 0 : start.baseOffset(), segment -> {
                String key = keys.segment(uid, segment);
                if (lastKey != null && key.compareTo(lastKey) > 0) {
                    return false;
                }
                // The adoption reports the segments that an origin lacks.
                if (key.compareTo(afterKey) > 0
                        && root.inheritance()
                                .originsOf(segment.baseOffset(), segment.version())
                                .isEmpty()
                        && segment.baseOffset() < segment.nextOffset()
                        && (!listed.contains(key) || segment.equals(root.first()))) {
                    suspects.addFirst(segment);
                }
                return true;
            });
            // The listing may be stale.
            suspects.forEach(reader::verifyTrailer);
            return null;
        } catch (DamagedSegment damage) {
            return damage;
        }
    }

    /** Returns why the segment that now has the end of a damaged one cannot be read, or null. */
    public @Nullable DamagedSegment recheck(DamagedSegment damage) {
        long end = damage.nextOffset();
        if (end <= root.startOffset()) {
            return null;
        }
        var reader =
                SegmentReader.ofStored(store, keys, uid, root.inheritance()).searching();
        TierFailure found = SegmentCheck.of(root, reader, end - 1, root.endOffset(), 1, Set.of())
                .damage();
        return found instanceof DamagedSegment segment ? segment : null;
    }
}
