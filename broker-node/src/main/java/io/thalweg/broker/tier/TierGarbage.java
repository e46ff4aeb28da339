package io.thalweg.broker.tier;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The only code that deletes segments. An object is garbage in an image if
 *
 * <ul>
 *   <li>its version is at most that of its partition's root, and that root does not reference it; or
 *   <li>its partition's uid has been issued, and the partition no longer exists.
 * </ul>
 *
 * <p>A commit adds only objects of its own version, and uids are never reused, so garbage stays garbage in all later
 * images. Any broker may therefore delete it, however stale its image or its listing is. Keys of another form are left
 * alone. Each method handles one page of a listing, blocks, and throws {@link TierFailure}.
 */
public record TierGarbage(TierStore store, TierKeys keys, Set<TierRule> brokenRules) {

    private static final int PAGE_KEYS = 1_000;

    /** Usually only a few segments have expired, and the rest of the page is wasted. */
    private static final int EXPIRED_PAGE_KEYS = 100;

    /**
     * The result of one page.
     *
     * @param afterKey where to continue; null at the end
     * @param maxVersion the highest version among the examined objects
     */
    public record Progress(@Nullable String afterKey, long maxVersion) {}

    /** Deletes the garbage below the root's first segment. Reads no object. */
    public Progress sweepExpired(PartitionUid uid, TierRoot root, String afterKey) {
        return sweepBelow(root.startOffset(), uid, root, afterKey, EXPIRED_PAGE_KEYS);
    }

    /** Deletes all garbage of a partition. A directory that cannot be read ends the sweep. */
    public Progress sweep(PartitionUid uid, TierRoot root, String afterKey) {
        return sweepBelow(Long.MAX_VALUE, uid, root, afterKey, PAGE_KEYS);
    }

    /** Deletes the objects of deleted partitions, and returns where to continue, or null at the end. */
    public @Nullable String sweepDeleted(ClusterImage image, String afterKey) {
        List<String> page = store.list(keys.prefix(), afterKey, PAGE_KEYS);
        String next = afterKey;
        for (String key : page) {
            TierKeys.SegmentName name = keys.parse(key);
            next = key;
            if (name == null) {
                continue;
            }
            if (name.uid().value() < image.counters().nextPartitionUid() && image.partition(name.uid()) == null) {
                store.delete(key);
            } else {
                // Letters sort after digits, so this skips the other segments of a live partition.
                next = keys.partition(name.uid()) + "z";
            }
        }
        return page.size() < PAGE_KEYS ? null : next;
    }

    private Progress sweepBelow(long endOffset, PartitionUid uid, TierRoot root, String afterKey, int limit) {
        TierLog log = new TierLog(root, new CachedDirectories(new SegmentReader(store, keys, uid), new HashMap<>()));
        List<String> page = store.list(keys.partition(uid), afterKey, limit);
        long maxVersion = 0;
        for (String key : page) {
            TierKeys.SegmentName name = keys.parse(key);
            if (name == null || !name.uid().equals(uid)) {
                continue;
            }
            if (name.baseOffset() >= endOffset) {
                return new Progress(null, maxVersion);
            }
            maxVersion = Math.max(maxVersion, name.version());
            boolean decided =
                    name.version() <= root.version() || brokenRules.contains(TierRule.SWEEP_SPARES_NEWER_VERSIONS);
            if (decided && !isReferenced(log, key, name)) {
                store.delete(key);
            }
        }
        return new Progress(page.size() < limit ? null : page.get(page.size() - 1), maxVersion);
    }

    private boolean isReferenced(TierLog log, String key, TierKeys.SegmentName name) {
        return name.baseOffset() >= log.root().startOffset()
                && name.baseOffset() < log.root().endOffset()
                && key.equals(keys.segment(name.uid(), log.segmentAt(name.baseOffset())));
    }

    /** Reads each directory once for a page of keys. */
    private record CachedDirectories(TierParts parts, Map<TierSegment, TierDirectory> cache) implements TierParts {

        @Override
        public TierDirectory directory(TierSegment segment) {
            return cache.computeIfAbsent(segment, parts::directory);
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
