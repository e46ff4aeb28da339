package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.backup.Piece;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The pieces of one log, by offset. For one thread at a time. */
final class Pieces {
    /** A merge makes its largest input so many times larger, which limits how often a byte is rewritten. */
    private static final int GROWTH = 8;

    private final NavigableMap<Long, Piece> byOffset = new TreeMap<>();

    Collection<Piece> all() {
        return byOffset.values();
    }

    /** Replaces whatever has the offsets of the piece. */
    void put(Piece piece) {
        remove(piece.from(), piece.to());
        byOffset.put(piece.from(), piece);
    }

    void remove(long from, long to) {
        for (var last = byOffset.lowerEntry(to);
                from < to && last != null && last.getValue().to() > from;
                last = byOffset.lowerEntry(to)) {
            Piece piece = last.getValue();
            byOffset.remove(piece.from());
            if (piece.from() < from) {
                byOffset.put(piece.from(), piece.within(0, from));
            }
            if (piece.to() > to) {
                byOffset.put(to, piece.within(to, Long.MAX_VALUE));
            }
        }
    }

    /** The first offset from this one on that is not inside a piece. */
    long boundary(long offset) {
        var last = byOffset.lowerEntry(offset);
        return last == null ? offset : Math.max(offset, last.getValue().to());
    }

    /** The size of the pieces that begin after an offset. */
    long bytesAfter(long offset) {
        return byOffset.tailMap(offset, false).values().stream()
                .mapToLong(Piece::length)
                .sum();
    }

    /** Returns consecutive small pieces below an offset that are worth a merge, newest first; usually none. */
    List<Piece> toMerge(long end, int smallBytes) {
        List<Piece> run = new ArrayList<>();
        for (Piece piece : byOffset.descendingMap().values()) {
            if (piece.to() <= end && piece.length() < smallBytes) {
                run.add(piece);
            } else if (worthMerging(run, Piece::length).isEmpty()) {
                run.clear();
            } else {
                break;
            }
        }
        return worthMerging(run, Piece::length);
    }

    /** Returns the longest prefix whose merge has the required growth. */
    static <T> List<T> worthMerging(List<T> items, ToLongFunction<T> bytes) {
        long total = 0;
        long largest = 0;
        int count = 0;
        for (int index = 0; index < items.size(); index++) {
            long size = bytes.applyAsLong(items.get(index));
            total += size;
            largest = Math.max(largest, size);
            count = total >= GROWTH * largest ? index + 1 : count;
        }
        return items.subList(0, count);
    }
}
