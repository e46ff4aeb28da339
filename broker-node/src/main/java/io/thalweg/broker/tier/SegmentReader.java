package io.thalweg.broker.tier;

import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Reads each part with one ranged request, and verifies it. Blocks, and throws {@link TierFailure}. Thread-safe. */
public final class SegmentReader implements TierParts {
    private final TierStore store;
    private final TierKeys keys;
    private final PartitionUid uid;
    private final @Nullable InheritedBatches inherited;

    /** The results of searches, by the owner of the lost directory; null if this reader does not search. */
    private final @Nullable Map<TierSegment, TierDirectory> searched;

    public SegmentReader(TierStore store, TierKeys keys, PartitionUid uid) {
        this(store, keys, uid, null, null);
    }

    private SegmentReader(
            TierStore store,
            TierKeys keys,
            PartitionUid uid,
            @Nullable InheritedBatches inherited,
            @Nullable Map<TierSegment, TierDirectory> searched) {
        this.searched = searched;
        this.store = store;
        this.keys = keys;
        this.uid = uid;
        this.inherited = inherited;
    }

    /** A reader that also finds the partition's inherited segments, and converts their batches. */
    public static SegmentReader of(TierStore store, TierKeys keys, Partition partition) {
        TierStore view = ofStored(store, keys, partition.uid(), partition.tier().inheritance()).store;
        return new SegmentReader(view, keys, partition.uid(), InheritedBatches.of(partition), null);
    }

    /** A reader that finds inherited segments, but returns their batches as they are stored. */
    public static SegmentReader ofStored(TierStore store, TierKeys keys, PartitionUid uid, Inheritance inheritance) {
        return new SegmentReader(
                inheritance.isAttached() ? new InheritedStore(store, keys, uid, inheritance) : store, keys, uid);
    }

    /** Looks for inherited segments in the origin first, which saves requests if the root is current. Returns this. */
    public SegmentReader preferringOrigin() {
        if (store instanceof InheritedStore view) {
            view.preferOrigin();
        }
        return this;
    }

    /** The store in which this reader finds all segments under the partition's own keys. */
    TierStore store() {
        return store;
    }

    /**
     * A reader for one task, which replaces a lost directory by a {@link DirectorySearch}. Its directories may have
     * {@link Holes}, so an object that they do not list may still be referenced: never use it to find garbage.
     */
    @Override
    public SegmentReader searching() {
        return new SegmentReader(store, keys, uid, inherited, new ConcurrentHashMap<>());
    }

    ListedSegments listed() {
        return new ListedSegments(store, keys, uid);
    }

    public boolean hasSearched() {
        return searched != null && !searched.isEmpty();
    }

    @Override
    public TierDirectory directory(TierSegment segment) {
        if (searched == null) {
            return exactDirectory(segment);
        }
        TierDirectory found = searched.get(segment);
        if (found != null) {
            return found;
        }
        var search = new DirectorySearch(new SegmentReader(store, keys, uid), listed());
        found = search.readableDirectory(segment);
        if (found == null) {
            found = search.replace(segment);
            searched.put(segment, found);
        }
        return found;
    }

    /** Rebuilds a lost directory from the preceding segment. */
    private TierDirectory exactDirectory(TierSegment segment) {
        try {
            return storedDirectory(segment);
        } catch (TierFailure failure) {
            TierSegment.Link link = segment.layout().previous();
            if (!failure.isDamage() || link.equals(TierSegment.Link.NONE) || Holes.isHole(segment)) {
                throw failure;
            }
            try {
                return rebuiltDirectory(link);
            } catch (TierFailure second) {
                // Only a trim past the later segment helps, and the first failure names that offset.
                failure.addSuppressed(second);
                throw second.isDamage() ? failure : second;
            }
        }
    }

    /** The result has the same live entries and page boundaries as the stored directory, which may be restored. */
    private TierDirectory rebuiltDirectory(TierSegment.Link link) {
        String key = keyOf(link);
        ByteBuffer trailer = ByteBuffer.wrap(store.get(key, link.trailerPosition(), SegmentCodec.ENTRY_BYTES));
        if (trailer.remaining() != SegmentCodec.ENTRY_BYTES || SegmentCodec.crc(trailer) != link.trailerCrc()) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, "The trailer of " + key + " fails its checksum.");
        }
        TierSegment previous = SegmentCodec.entry(trailer);
        return storedDirectory(previous).after(previous, link.endsPage() ? 1 : Integer.MAX_VALUE);
    }

    private TierDirectory storedDirectory(TierSegment segment) {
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
        ByteBuffer stored = read(segment, "a block", block.position(), block.length(), block.crc());
        return inherited == null ? stored : inherited.convert(block, stored);
    }

    @Override
    public @Nullable SegmentProducers producers(TierSegment segment) {
        if (inherited != null && segment.nextOffset() <= inherited.endOffset()) {
            // The stored ids mean other producers in this cluster.
            return SegmentProducers.startingAt(0);
        }
        String key = keys.segment(uid, segment);
        int position = SegmentCodec.trailerPosition(segment) + SegmentCodec.TRAILER_BYTES;
        try {
            ByteBuffer head = ByteBuffer.wrap(store.get(key, position, Integer.BYTES));
            int length = head.remaining() == Integer.BYTES ? head.getInt() : 0;
            return length <= 0 || length > SegmentProducers.MAX_BYTES
                    ? null
                    : SegmentProducers.decode(
                            ByteBuffer.wrap(store.get(key, (long) position + Integer.BYTES, length)),
                            SegmentCodec.entryCrc(segment));
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            return null;
        }
    }

    @Override
    public @Nullable SegmentProducers producersAtEnd(TierRoot root) {
        long end = root.endOffset();
        if (!root.isEmpty() || end == 0) {
            return TierParts.super.producersAtEnd(root);
        }
        try {
            return SegmentProducers.decode(ByteBuffer.wrap(store.get(keys.producers(uid, end))), Long.hashCode(end));
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            return null;
        }
    }

    /** Fails unless the object exists, is not truncated, and is this segment. */
    public void verifyTrailer(TierSegment segment) {
        read(
                segment,
                "the trailer",
                SegmentCodec.trailerPosition(segment),
                SegmentCodec.ENTRY_BYTES,
                SegmentCodec.entryCrc(segment));
    }

    private ByteBuffer read(TierSegment segment, String part, int position, int length, int crc) {
        if (Holes.isHole(segment)) {
            throw new DamagedSegment(TierFailure.Kind.MISSING, describeHole(segment), segment.nextOffset(), null);
        }
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(store.get(keys.segment(uid, segment), position, length));
        } catch (TierFailure failure) {
            if (!failure.isDamage()) {
                throw failure;
            }
            String problem = switch (failure.kind()) {
                case MISSING -> "is missing";
                case ARCHIVED -> "is in an archive storage class";
                default -> "is truncated";
            };
            throw new DamagedSegment(failure.kind(), describe(segment, problem), segment.nextOffset(), failure);
        }
        if (bytes.remaining() != length || SegmentCodec.crc(bytes) != crc) {
            String problem = "is corrupt: " + part + " at byte " + position + " fails its checksum";
            throw new DamagedSegment(TierFailure.Kind.CORRUPT, describe(segment, problem), segment.nextOffset(), null);
        }
        return bytes;
    }

    private String keyOf(TierSegment.Link link) {
        return keys.segment(new TierKeys.SegmentName(uid, link.baseOffset(), link.version(), link.nonce()));
    }

    private String nameOf(String key) {
        return store instanceof InheritedStore view ? view.describe(key) : key;
    }

    private String describeHole(TierSegment hole) {
        TierSegment.Link last = hole.layout().previous();
        String name = last.baseOffset() < hole.nextOffset() ? nameOf(keyOf(last)) : "under " + keys.partition(uid);
        return "The object " + name + " with offsets up to " + (hole.nextOffset() - 1)
                + " is missing or unreadable, or one before it is.";
    }

    String describe(TierSegment segment, String problem) {
        return "The object " + nameOf(keys.segment(uid, segment)) + " with offsets " + segment.baseOffset() + " to "
                + (segment.nextOffset() - 1) + " " + problem + ".";
    }
}
