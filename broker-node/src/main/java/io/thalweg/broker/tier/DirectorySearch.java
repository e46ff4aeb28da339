package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces one lost directory: it finds the newest earlier segment that is still in the bucket, and puts a hole after
 * it. A listed object counts only if its nonce or a checksum proves that it is a predecessor, so every entry of the
 * result was also in the lost directories. Blocks, and throws {@link TierFailure}. For one thread.
 */
final class DirectorySearch {
    /** Missing objects do not count, because they are not listed. */
    private static final int MAX_READ_OBJECTS = 64;

    private static final int MAX_CHECKSUM_CANDIDATES = 4;
    private static final int READ_ATTEMPTS = 3;

    private final SegmentReader exact;
    private final ListedSegments listed;
    private int readObjects;

    DirectorySearch(SegmentReader exact, ListedSegments listed) {
        this.exact = exact;
        this.listed = listed;
    }

    TierDirectory replace(TierSegment owner) {
        TierSegment found = predecessor(owner);
        List<TierDirectory.Page> pages = List.of();
        if (found != null) {
            TierDirectory earlier = readableDirectory(found);
            pages = (earlier == null ? replace(found) : earlier).after(found, 1).pages();
        }
        boolean complete = owner.baseOffset() == (found == null ? 0 : found.nextOffset());
        return new TierDirectory(pages, complete ? List.of() : List.of(Holes.between(found, owner)));
    }

    private @Nullable TierSegment predecessor(TierSegment owner) {
        TierSegment.Link link = owner.layout().previous();
        int checksumCandidates = Holes.isHole(owner) || link.endsPage() ? 0 : MAX_CHECKSUM_CANDIDATES;
        for (TierKeys.SegmentName name : listed.before(owner.baseOffset(), owner.baseOffset() - link.baseOffset())) {
            boolean proven = isProven(name.nonce(), owner);
            if (!proven && (name.baseOffset() >= link.baseOffset() || checksumCandidates-- <= 0)) {
                continue;
            }
            if (++readObjects > MAX_READ_OBJECTS) {
                return null;
            }
            TierSegment segment = listed.describe(name);
            if (segment != null
                    && segment.nextOffset() <= owner.baseOffset()
                    && (proven || isSecondPredecessor(segment, owner))) {
                return segment;
            }
        }
        return null;
    }

    static boolean isProven(long nonce, TierSegment later) {
        return SegmentLineage.leadsTo(nonce, later.nonce())
                || SegmentLineage.leadsTo(nonce, later.layout().previous().nonce());
    }

    /**
     * The proof for the random nonces of release 0.4.0. The lost directory consisted of the candidate's directory, the
     * candidate, and one entry whose CRC is in the link. A CRC is linear, so another entry can stand in for that one.
     */
    private boolean isSecondPredecessor(TierSegment candidate, TierSegment owner) {
        TierSegment.Layout layout = owner.layout();
        TierDirectory earlier =
                candidate.nextOffset() == layout.previous().baseOffset() ? readableDirectory(candidate) : null;
        if (earlier == null) {
            return false;
        }
        int expected = layout.directoryCrc() ^ layout.previous().trailerCrc() ^ SegmentCodec.entryCrc(owner);
        for (int pageEntries : List.of(Integer.MAX_VALUE, 1)) {
            TierDirectory directory = earlier.after(candidate, pageEntries).after(owner, Integer.MAX_VALUE);
            // The writer omitted the entries that had expired.
            while (SegmentCodec.encode(directory).length > layout.directoryBytes()) {
                TierSegment oldest = directory.pages().isEmpty()
                        ? directory.segments().get(0)
                        : directory.pages().get(0).last();
                directory = directory.above(oldest.nextOffset());
            }
            if (SegmentCodec.crc(ByteBuffer.wrap(SegmentCodec.encode(directory))) == expected) {
                return true;
            }
        }
        return false;
    }

    /** Null if the directory is lost. */
    @Nullable
    TierDirectory readableDirectory(TierSegment segment) {
        for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
            try {
                return exact.directory(segment);
            } catch (DamagedSegment ignored) {
                // An upload stores a hole permanently, so a few faulty responses must not cause one.
            }
        }
        return null;
    }
}
