package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies inherited segments byte for byte to the partition's own prefix. A copy keeps its name, so no directory
 * changes, and a repeated or late PUT stores the same content. Use once; blocks, and throws {@link TierFailure}.
 */
public final class SegmentAdoption {
    private static final int MAX_SEGMENTS = 64;

    private final TierStore store;
    private final TierKeys keys;
    private final PartitionUid uid;
    private final TierRoot root;
    private final SegmentReader origin;
    private long copiedBytes;

    /**
     * @param intactTo from the first offset up to this one, all segments are under the own prefix
     * @param nextOffset where to continue
     * @param damage why the segment at {@code intactTo} was skipped; null if none was
     */
    public record Progress(
            long intactTo, long nextOffset, @Nullable DamagedSegment damage) {}

    public SegmentAdoption(TierStore store, TierKeys keys, PartitionUid uid, TierRoot root) {
        this.store = store;
        this.keys = keys;
        this.uid = uid;
        this.root = root;
        this.origin = SegmentReader.ofStored(store, keys, uid, root.inheritance())
                .preferringOrigin()
                .searching();
    }

    /** Begins with the segment of an offset below the inherited end, and ends with the one that reaches a size. */
    public Progress copy(long fromOffset, long maxBytes) {
        adoptLast();
        List<TierSegment> segments = new ArrayList<>();
        new TierLog(root, origin).visit(fromOffset, segment -> {
            segments.add(segment);
            return segments.size() < MAX_SEGMENTS
                    && segment.nextOffset() < root.inheritance().endOffset();
        });
        long intactTo = fromOffset;
        long next = fromOffset;
        DamagedSegment damage = null;
        for (int at = 0; at < segments.size() && (at == 0 || copiedBytes < maxBytes); at++) {
            next = segments.get(at).nextOffset();
            try {
                adopt(segments.get(at));
                intactTo = damage == null ? next : intactTo;
            } catch (DamagedSegment skipped) {
                damage = damage == null ? skipped : damage;
            }
        }
        return new Progress(intactTo, next, damage);
    }

    /** The first upload continues the directory of the last inherited segment, and should not need the origin. */
    private void adoptLast() {
        try {
            if (root.endOffset() == root.inheritance().endOffset()) {
                adopt(Objects.requireNonNull(root.last()));
            }
        } catch (DamagedSegment ignored) {
            // It is reported in its turn.
        }
    }

    private void adopt(TierSegment segment) {
        if (isAdopted(segment)) {
            return;
        }
        origin.verifyTrailer(segment);
        copiedBytes += segment.layout().dataBytes();
        var batches = new StoredBatches(origin, segment);
        MessageDigest md5 = SegmentCodec.newMd5();
        batches.blocks().forEach(block -> md5.update(origin.block(segment, block)));
        byte[] footer = footer(segment);
        // Parts of the footer have no checksum.
        if (!Arrays.equals(footer, footer(segment))) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE, "Two reads of " + keys.segment(uid, segment) + " differ.");
        }
        new SegmentUpload(segment, batches, batches.blocks(), footer, md5.digest(footer)).send(store, keys, uid);
    }

    /** An earlier leader may have copied the segment, or an erasure may have written it. */
    private boolean isAdopted(TierSegment segment) {
        if (!ListedSegments.isListed(store, keys.segment(uid, segment))) {
            return false;
        }
        try {
            new SegmentReader(store, keys, uid).verifyTrailer(segment);
            return true;
        } catch (DamagedSegment absent) {
            return false;
        }
    }

    private byte[] footer(TierSegment segment) {
        String key = keys.segment(uid, segment);
        int position = segment.layout().dataBytes();
        long minSize = (long) SegmentCodec.trailerPosition(segment) + SegmentCodec.TRAILER_BYTES;
        long size = Math.max(minSize, Math.min(origin.store().size(key), minSize + SegmentProducers.MAX_BYTES));
        byte[] footer = origin.store().get(key, position, (int) (size - position));
        if (footer.length != size - position
                || SegmentCodec.crc(ByteBuffer.wrap(
                                footer, footer.length - SegmentCodec.TRAILER_BYTES, SegmentCodec.ENTRY_BYTES))
                        != SegmentCodec.entryCrc(segment)) {
            throw new DamagedSegment(
                    TierFailure.Kind.CORRUPT,
                    origin.describe(segment, "does not end with its trailer"),
                    segment.nextOffset(),
                    null);
        }
        return footer;
    }
}
