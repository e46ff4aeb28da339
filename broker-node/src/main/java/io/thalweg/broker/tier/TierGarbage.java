package io.thalweg.broker.tier;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The only code that deletes segments. An object is garbage in an image if
 *
 * <ul>
 *   <li>its version is at most that of its partition's root, and that root does not reference it; or
 *   <li>its partition's uid has been issued, the partition no longer exists, and it has no
 *       {@linkplain TierKeys#keepMark keep mark}.
 * </ul>
 *
 * <p>A {@linkplain TierKeys#producers producer table} becomes garbage with the segment that follows it.
 *
 * <p>A commit adds only objects of its own version, and uids are never reused, so garbage stays garbage in all later
 * images. Any broker may therefore delete it, however stale its image or its listing is. Keys of another form are left
 * alone. Each method handles one page of a listing, blocks, and throws {@link TierFailure}.
 *
 * <p>An object is deleted only if it is also garbage in the <i>kept</i> image, that of the oldest catalog. That image
 * comes from the bucket, so it can spare an object but never condemn one.
 *
 * @param heirs by their origin in this tier; the segments that they have yet to adopt are spared
 * @param marks spares the segments that other clusters have yet to adopt
 */
public record TierGarbage(
        TierStore store, TierKeys keys, Map<PartitionUid, List<Inheritance>> heirs, AttachMarks.Listing marks) {

    private static final int PAGE_KEYS = 1_000;

    /** Usually only a few segments have expired, and the rest of the page is wasted. */
    private static final int EXPIRED_PAGE_KEYS = 100;

    /** About how many of the newest segments {@link #skipMiddle} leaves to be listed. */
    private static final int NEWEST_SEGMENTS = 256;

    /**
     * The result of one page.
     *
     * @param afterKey where to continue; null at the end
     * @param maxVersion the highest version among the examined objects
     * @param deferred whether the kept root has spared garbage that a later {@link #sweepExpired} may not find
     * @param undecided whether objects were spared because a directory of the root could not be read
     * @param listed the keys of the page
     */
    public record Progress(
            @Nullable String afterKey, long maxVersion, boolean deferred, boolean undecided, List<String> listed) {}

    /** Deletes the garbage below the first segments of both roots. Reads no object. */
    public Progress sweepExpired(PartitionUid uid, TierRoot root, TierRoot kept, String afterKey) {
        return sweepBelow(
                Math.min(root.startOffset(), kept.startOffset()), uid, root, kept, afterKey, EXPIRED_PAGE_KEYS);
    }

    /** Deletes all garbage of a partition, but nothing in the range of a lost directory. */
    public Progress sweep(PartitionUid uid, TierRoot root, TierRoot kept, String afterKey) {
        return sweepBelow(Long.MAX_VALUE, uid, root, kept, afterKey, PAGE_KEYS);
    }

    /**
     * Returns where a listing continues that is only for recent changes. Deleted records are in objects that begin
     * below the end of the first segment, and failed uploads are near the tier end.
     */
    public String skipMiddle(PartitionUid uid, TierRoot root, String afterKey) {
        TierKeys.SegmentName listed = keys.parse(afterKey);
        TierSegment first = root.first();
        TierSegment last = root.last();
        if (listed == null || first == null || last == null || listed.baseOffset() < first.nextOffset()) {
            return afterKey;
        }
        long offset = last.baseOffset() - NEWEST_SEGMENTS * (last.nextOffset() - last.baseOffset());
        return offset > listed.baseOffset() ? keys.segment(new TierKeys.SegmentName(uid, offset, 0, 0)) : afterKey;
    }

    /** Deletes the objects of deleted partitions, and returns where to continue, or null at the end. */
    public @Nullable String sweepDeleted(ClusterImage image, ClusterImage kept, String afterKey) {
        List<String> page = store.list(keys.prefix(), afterKey, PAGE_KEYS);
        List<String> garbage = new ArrayList<>();
        String next = afterKey;
        for (String key : page) {
            if (key.endsWith("/" + TierKeys.KEEP_MARK)) {
                next = key.substring(0, key.lastIndexOf('/') + 1) + "z";
            }
            if (key.compareTo(next) < 0) {
                continue;
            }
            TierKeys.SegmentName name = keys.parse(key);
            next = key;
            if (name == null) {
                continue;
            }
            if (isDeleted(name.uid(), image) && isDeleted(name.uid(), kept)) {
                garbage.add(key);
            } else {
                // Letters sort after digits, so this skips the other segments of a live partition.
                next = keys.partition(name.uid()) + "z";
            }
        }
        delete(garbage);
        return page.size() < PAGE_KEYS ? null : next;
    }

    private void delete(List<String> garbage) {
        List<String> unused = garbage.stream()
                .filter(key -> !isInherited(Objects.requireNonNull(keys.parse(key))))
                .toList();
        store.deleteAll(marks.unmarked(store, keys, unused));
    }

    private boolean isInherited(TierKeys.SegmentName name) {
        return heirs.getOrDefault(name.uid(), List.of()).stream()
                .anyMatch(heir ->
                        !heir.originsOf(name.baseOffset(), name.version()).isEmpty());
    }

    private static boolean isDeleted(PartitionUid uid, ClusterImage image) {
        return uid.value() < image.counters().nextPartitionUid() && image.partition(uid) == null;
    }

    private Progress sweepBelow(
            long endOffset, PartitionUid uid, TierRoot root, TierRoot kept, String afterKey, int limit) {
        var parts = new CachedDirectories(
                SegmentReader.ofStored(store, keys, uid, root.inheritance()), new HashMap<>(), new HashMap<>());
        var keptParts = new CachedDirectories(parts.parts(), parts.cache(), new HashMap<>());
        List<String> page = store.list(keys.partition(uid), afterKey, limit);
        String next = page.size() < limit ? null : page.get(page.size() - 1);
        List<String> garbage = new ArrayList<>();
        long maxVersion = 0;
        boolean deferred = false;
        for (String key : page) {
            TierKeys.SegmentName name = keys.parse(key);
            if (name == null || !name.uid().equals(uid)) {
                continue;
            }
            if (name.baseOffset() >= endOffset) {
                next = null;
                break;
            }
            maxVersion = Math.max(maxVersion, name.version());
            if (!isGarbage(new TierLog(root, parts), key, name)) {
                continue;
            }
            if (isGarbage(new TierLog(kept, keptParts), key, name)) {
                garbage.add(key);
            } else {
                deferred |= name.baseOffset() < kept.startOffset() || name.baseOffset() >= root.startOffset();
            }
        }
        delete(garbage);
        return new Progress(next, maxVersion, deferred, !parts.lost().isEmpty(), page);
    }

    private boolean isGarbage(TierLog log, String key, TierKeys.SegmentName name) {
        TierRoot root = log.root();
        if (name.version() > root.version()) {
            return false;
        }
        if (name.isProducers()) {
            return name.baseOffset() < root.startOffset();
        }
        try {
            return name.baseOffset() < root.startOffset()
                    || name.baseOffset() >= root.endOffset()
                    || !key.equals(keys.segment(name.uid(), log.segmentAt(name.baseOffset())));
        } catch (DamagedSegment unknown) {
            return false;
        }
    }

    /** Reads each directory once for a page of keys. */
    private record CachedDirectories(
            TierParts parts, Map<TierSegment, TierDirectory> cache, Map<TierSegment, DamagedSegment> lost)
            implements TierParts {

        @Override
        public TierDirectory directory(TierSegment segment) {
            DamagedSegment known = lost.get(segment);
            if (known != null) {
                throw known;
            }
            try {
                return cache.computeIfAbsent(segment, parts::directory);
            } catch (DamagedSegment damage) {
                lost.put(segment, damage);
                throw damage;
            }
        }

        @Override
        public SegmentIndex index(TierSegment segment) {
            return parts.index(segment);
        }

        @Override
        public ByteBuffer block(TierSegment segment, TierBlock block) {
            return parts.block(segment, block);
        }
    }
}
