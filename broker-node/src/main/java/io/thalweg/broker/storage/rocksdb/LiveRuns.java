package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the live batches with the lowest positions. Positions grow with the offsets of a log, but not behind a batch
 * that was moved: the next one may still lie in an old file. So a log consists of ascending runs, and its lowest batch
 * begins one of them. The index of a log is read once to find them; moves are told. For one thread at a time.
 */
final class LiveRuns {
    private final Database database;
    private final Heads heads;

    /** Base offsets at which a run may begin, beside the log start. One too many does no harm. */
    private final Map<LogId, Set<Long>> starts = new HashMap<>();

    /** A live batch. */
    record Batch(LogId log, IndexEntry entry) {}

    /** Consecutive live batches of a log whose positions ascend. */
    record Run(LogId log, IndexEntry first, IndexEntry last) {}

    LiveRuns(Database database, Heads heads) {
        this.database = database;
        this.heads = heads;
    }

    /** The first batch of every run, the lowest position first; null if it was stopped before it knew all. */
    @Nullable
    NavigableSet<Batch> firstBatches(BooleanSupplier stopped) {
        NavigableSet<Batch> first =
                new TreeSet<>(Comparator.comparingLong(batch -> batch.entry().position()));
        starts.keySet().retainAll(heads.all().keySet());
        try (IndexCursor cursor = IndexCursor.over(database)) {
            for (Map.Entry<LogId, LogHead> each : heads.all().entrySet()) {
                LogId log = each.getKey();
                long logStart = each.getValue().state().logStart();
                Set<Long> offsets = starts.containsKey(log) ? starts.get(log) : scan(cursor, log, logStart, stopped);
                if (offsets == null) {
                    return null;
                }
                starts.put(log, offsets);
                offsets.removeIf(offset -> offset <= logStart);
                add(first, log, LogReader.firstLive(cursor, log, logStart));
                offsets.forEach(offset -> add(first, log, cursor.ceiling(log, offset)));
            }
        }
        return first;
    }

    /**
     * Returns the runs of the logs that {@link #firstBatches} has seen. They begin with the oldest, whose batches are
     * likely to stay the longest.
     */
    List<Run> all(IndexCursor cursor) {
        List<Run> runs = new ArrayList<>();
        starts.forEach((log, offsets) -> {
            LogHead head = heads.head(log);
            if (head != null && head.state().logStart() < head.end().offset()) {
                addRuns(runs, cursor, log, head.state().logStart(), offsets);
            }
        });
        runs.sort(Comparator.comparingLong(run -> run.first().position()));
        return runs;
    }

    private static void addRuns(List<Run> runs, IndexCursor cursor, LogId log, long logStart, Set<Long> offsets) {
        NavigableSet<Long> ends = new TreeSet<>(offsets);
        IndexEntry first = LogReader.firstLive(cursor, log, logStart);
        while (first != null) {
            Long end = ends.higher(first.baseOffset());
            IndexEntry last = Objects.requireNonNull(cursor.floor(log, end == null ? Long.MAX_VALUE : end - 1));
            runs.add(new Run(log, first, last));
            first = end == null ? null : cursor.ceiling(log, end);
        }
    }

    private static void add(Set<Batch> batches, LogId log, @Nullable IndexEntry entry) {
        if (entry != null) {
            batches.add(new Batch(log, entry));
        }
    }

    private static @Nullable Set<Long> scan(IndexCursor cursor, LogId log, long logStart, BooleanSupplier stopped) {
        Set<Long> offsets = new HashSet<>();
        long before = -1;
        for (IndexEntry entry = LogReader.firstLive(cursor, log, logStart); entry != null; entry = cursor.next(log)) {
            if (stopped.getAsBoolean()) {
                return null;
            }
            if (entry.position() < before) {
                offsets.add(entry.baseOffset());
            }
            before = entry.position();
        }
        return offsets;
    }

    /** The batch has the highest position now, so a run ends with it. */
    void moved(Batch batch) {
        Set<Long> offsets = starts.get(batch.log());
        if (offsets != null) {
            offsets.remove(batch.entry().baseOffset());
            offsets.add(batch.entry().nextOffset());
        }
    }
}
