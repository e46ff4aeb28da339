package io.thalweg.broker.tier;

import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.Set;

/** Reads each part with one ranged request, and verifies it. Blocks, and throws {@link TierFailure}. Thread-safe. */
public final class SegmentReader implements TierParts {

    private final TierStore store;
    private final TierKeys keys;
    private final PartitionUid uid;
    private final Set<TierRule> brokenRules;

    public SegmentReader(TierStore store, TierKeys keys, PartitionUid uid) {
        this(store, keys, uid, Set.of());
    }

    public SegmentReader(TierStore store, TierKeys keys, PartitionUid uid, Set<TierRule> brokenRules) {
        this.store = store;
        this.keys = keys;
        this.uid = uid;
        this.brokenRules = brokenRules;
    }

    @Override
    public TierDirectory directory(TierSegment segment) {
        TierSegment.Layout layout = segment.layout();
        int position = layout.dataBytes() + layout.indexBytes();
        return SegmentCodec.directory(
                read(segment, "the directory", position, layout.directoryBytes(), layout.directoryCrc()));
    }

    @Override
    public SegmentIndex index(TierSegment segment) {
        TierSegment.Layout layout = segment.layout();
        return SegmentCodec.index(
                read(segment, "the index", layout.dataBytes(), layout.indexBytes(), layout.indexCrc()));
    }

    @Override
    public ByteBuffer block(TierSegment segment, TierBlock block) {
        if (brokenRules.contains(TierRule.VERIFY_BLOCK_CHECKSUM)) {
            return ByteBuffer.wrap(store.get(keys.segment(uid, segment), block.position(), block.length()));
        }
        return read(segment, "a block", block.position(), block.length(), block.crc());
    }

    private ByteBuffer read(TierSegment segment, String part, int position, int length, int crc) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(store.get(keys.segment(uid, segment), position, length));
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            String problem = failure.kind() == TierFailure.Kind.MISSING ? "is missing" : "is truncated";
            throw new TierFailure(failure.kind(), describe(segment, problem), failure);
        }
        if (bytes.remaining() != length || SegmentCodec.crc(bytes) != crc) {
            String problem = "is corrupt: " + part + " at byte " + position + " fails its checksum";
            throw new TierFailure(TierFailure.Kind.CORRUPT, describe(segment, problem));
        }
        return bytes;
    }

    private String describe(TierSegment segment, String problem) {
        return "The object " + keys.segment(uid, segment) + " with offsets " + segment.baseOffset() + " to "
                + (segment.nextOffset() - 1) + " " + problem + ". Restore the object, or trim the partition to offset "
                + segment.nextOffset() + ", which deletes all earlier records.";
    }
}
