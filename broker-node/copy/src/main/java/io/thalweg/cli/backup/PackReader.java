package io.thalweg.cli.backup;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the pieces of many logs with few requests and bounded memory. Neighboring pieces of a pack form a span, which
 * takes one request, and stays in memory until all its pieces are released. Packs are written in about the order in
 * which logs are restored, so few spans of each pack are needed at a time. Thread-safe.
 */
final class PackReader {

    static final int MAX_BYTES = 64 << 20;

    private static final int MIN_SPAN_BYTES = 256 << 10;

    private final StoredCuts cuts;
    private final Semaphore freeBytes;
    private final Map<Piece, Span> spans = new ConcurrentHashMap<>();

    PackReader(StoredCuts cuts, List<Piece> wanted, int maxBytes) {
        this.cuts = cuts;
        this.freeBytes = new Semaphore(maxBytes);
        Map<String, List<Piece>> packs = wanted.stream()
                .sorted(Comparator.comparingInt(Piece::position))
                .collect(Collectors.groupingBy(Piece::pack));
        int spanBytes = Math.max(MIN_SPAN_BYTES, maxBytes / 2 / Math.max(1, packs.size()));
        for (List<Piece> pieces : packs.values()) {
            Span span = null;
            for (Piece piece : pieces) {
                if (span == null || piece.position() + piece.length() - span.position > spanBytes) {
                    span = new Span(piece.position());
                }
                span.add(piece);
                spans.put(piece, span);
            }
        }
    }

    /** Returns {@link Piece#batches}. Blocks, and throws {@link TierFailure}. */
    byte[] read(Piece piece) {
        Span span = spans.get(piece);
        byte[] content = span == null ? null : span.load(piece.pack());
        return span == null || content == null
                ? cuts.read(piece)
                : piece.batches(content, piece.position() - span.position);
    }

    /** The piece has been read or skipped. Another read takes a request of its own. */
    void release(Piece piece) {
        Span span = spans.remove(piece);
        if (span != null) {
            span.release();
        }
    }

    private final class Span {
        private final int position;
        private int length;
        private int pieces;
        private boolean reserved;
        private byte @Nullable [] content;

        Span(int position) {
            this.position = position;
        }

        synchronized void add(Piece piece) {
            length = Math.max(length, piece.position() + piece.length() - position);
            pieces++;
        }

        /** Returns null if only one piece is left, or if the memory is used up. */
        synchronized byte @Nullable [] load(String pack) {
            reserved = reserved || (pieces > 1 && freeBytes.tryAcquire(length));
            if (reserved && content == null) {
                content = cuts.store().get(cuts.packPrefix() + pack, position, length);
            }
            return content;
        }

        synchronized void release() {
            if (--pieces == 0 && reserved) {
                content = null;
                reserved = false;
                freeBytes.release(length);
            }
        }
    }
}
