package io.thalweg.broker.runtime.share;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What one read found at the offsets from {@code first} to below {@code end}. An offset outside the pieces has no
 * record for the group: it belongs to a control batch or an aborted transaction, or compaction has removed it.
 * Immutable, and compared by identity.
 */
final class Span {
    private final long first;
    private final long end;
    private final List<Piece> pieces;
    private final long bytes;

    /** @param bytes an estimate of the memory that the span retains */
    Span(long first, long end, List<Piece> pieces, long bytes) {
        this.first = first;
        this.end = end;
        this.pieces = pieces;
        this.bytes = bytes;
    }

    long first() {
        return first;
    }

    long end() {
        return end;
    }

    List<Piece> pieces() {
        return pieces;
    }

    long bytes() {
        return bytes;
    }

    /** Returns the piece that contains the offset, or else the next piece; null if none follows. */
    @Nullable
    Piece pieceFrom(long offset) {
        int low = 0;
        int high = pieces.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (pieces.get(middle).end() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < pieces.size() ? pieces.get(low) : null;
    }
}
