package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.Piece;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The pieces and runs of one log, by offset. For one thread at a time. */
final class Pieces {
    /** A merge makes its largest input so many times larger, which limits how often a byte is rewritten. */
    private static final int GROWTH = 8;

    private final NavigableMap<Long, Piece> byOffset = new TreeMap<>();
    private final NavigableMap<Long, BlockRun> runs = new TreeMap<>();

    /** A range of offsets that begins and ends with a piece or a run. */
    record Stretch(long from, long to) {}

    boolean isEmpty() {
        return byOffset.isEmpty() && runs.isEmpty();
    }

    Collection<BlockRun> runs() {
        return runs.values();
    }

    @Nullable
    BlockRun runWith(long offset) {
        var last = runs.floorEntry(offset);
        return last != null && last.getValue().to() > offset ? last.getValue() : null;
    }

    /** The offset after the last run, or 0. */
    long runsEnd() {
        return runs.isEmpty() ? 0 : runs.lastEntry().getValue().to();
    }

    /** Replaces whatever has the offsets of the run. */
    void put(BlockRun run) {
        remove(run.from(), run.to());
        runs.put(run.from(), run);
    }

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
        for (var last = runs.lowerEntry(to);
                from < to && last != null && last.getValue().to() > from;
                last = runs.lowerEntry(to)) {
            BlockRun run = last.getValue();
            runs.remove(run.from());
            if (run.from() < from) {
                runs.put(run.from(), run.within(0, from));
            }
            if (run.to() > to) {
                runs.put(to, run.within(to, Long.MAX_VALUE));
            }
        }
    }

    /** Returns the first consecutive pieces between two offsets that have a size, and no more than that needs. */
    @Nullable
    Stretch stretch(long from, long to, int minBytes) {
        long start = 0;
        long bytes = 0;
        for (Piece piece : byOffset.tailMap(from, true).values()) {
            if (piece.to() > to) {
                break;
            }
            Long run = runs.lowerKey(piece.from());
            if (bytes == 0 || (run != null && run > start)) {
                start = piece.from();
                bytes = 0;
            }
            bytes += piece.length();
            if (bytes >= minBytes) {
                return new Stretch(start, piece.to());
            }
        }
        return null;
    }

    boolean hasPieceFrom(long offset) {
        return byOffset.ceilingKey(offset) != null;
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
        for (Piece piece : byOffset.tailMap(runsEnd(), true).descendingMap().values()) {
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

    /** Returns the range of consecutive runs that are worth a merge. The last run is left out, because it may grow. */
    @Nullable
    Stretch runsToMerge() {
        List<BlockRun> merged =
                worthMerging(runs.descendingMap().values().stream().skip(1).toList(), run -> Math.max(1, run.bytes()));
        return merged.isEmpty()
                ? null
                : new Stretch(
                        merged.get(merged.size() - 1).from(), merged.get(0).to());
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
