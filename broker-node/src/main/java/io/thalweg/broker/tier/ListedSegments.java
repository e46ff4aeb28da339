package io.thalweg.broker.tier;

import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds a partition's segments by their keys and trailers, for a restore whose directories are lost. It may also find
 * an abandoned upload. That has the same committed batches, unless a recovery has changed the log since. Blocks, and
 * throws {@link TierFailure}. For one thread.
 */
final class ListedSegments {
    private static final int PAGE_KEYS = 1_000;

    /** Abandoned uploads may begin within the segment that has an offset. */
    private static final int MAX_CANDIDATES = 16;

    private final TierStore store;
    private final TierKeys keys;
    private final Partition partition;
    private final NavigableMap<Long, List<String>> byBaseOffset = new TreeMap<>();

    ListedSegments(TierStore store, TierKeys keys, Partition partition) {
        this.store = store;
        this.keys = keys;
        this.partition = partition;
        String prefix = keys.partition(partition.uid());
        List<String> page = store.list(prefix, "", PAGE_KEYS);
        page.forEach(this::add);
        while (page.size() == PAGE_KEYS) {
            page = store.list(prefix, page.get(PAGE_KEYS - 1), PAGE_KEYS);
            page.forEach(this::add);
        }
    }

    private void add(String key) {
        TierKeys.SegmentName name = keys.parse(key);
        if (name != null && name.version() <= partition.tier().version()) {
            byBaseOffset
                    .computeIfAbsent(name.baseOffset(), unused -> new ArrayList<>())
                    .add(key);
        }
    }

    /** A segment that contains an offset, or null. */
    @Nullable
    TierSegment at(long offset) {
        List<String> candidates = byBaseOffset.headMap(offset, true).descendingMap().values().stream()
                .flatMap(List::stream)
                .limit(MAX_CANDIDATES)
                .toList();
        for (String key : candidates) {
            TierSegment segment = describe(key);
            if (segment != null
                    && segment.nextOffset() > offset
                    && segment.nextOffset() <= partition.tier().endOffset()) {
                return segment;
            }
        }
        return null;
    }

    /** The base offset of the next object, or {@link Long#MAX_VALUE}. */
    long baseOffsetAfter(long offset) {
        return Objects.requireNonNullElse(byBaseOffset.higherKey(offset), Long.MAX_VALUE);
    }

    /** A trailer has no checksum of its own, so it must agree with the key, the size and the index. */
    private @Nullable TierSegment describe(String key) {
        try {
            long position = store.size(key) - SegmentCodec.TRAILER_BYTES;
            byte[] trailer = position < 0 ? new byte[0] : store.get(key, position, SegmentCodec.ENTRY_BYTES);
            if (trailer.length != SegmentCodec.ENTRY_BYTES) {
                return null;
            }
            TierSegment segment = SegmentCodec.entry(ByteBuffer.wrap(trailer));
            if (!key.equals(keys.segment(partition.uid(), segment))
                    || position != SegmentCodec.trailerPosition(segment)) {
                return null;
            }
            List<TierBlock> blocks = new SegmentReader(store, keys, partition.uid())
                    .index(segment)
                    .blocks();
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
