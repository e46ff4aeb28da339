package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Estimates from their past how long the batches of logs will live, whatever deletes them: retention, trims or
 * compaction. The estimates decide what is worth copying, never what is deleted. For one thread at a time.
 */
final class Lifetimes {
    private static final long LONG_MILLIS = Duration.ofHours(1).toMillis();

    /** An extent is about to expire if the log start passes it within so many passes. */
    private static final int PASSES = 2;

    private final Database database;
    private final Heads heads;
    private final Map<LogId, Lifetime> lifetimes = new HashMap<>();
    private Map<LogId, Progress> progress = Map.of();

    /** The collector puts batches of different lifetimes into different tables. */
    enum Lifetime {
        SHORT,
        LONG,
        /** The log has never lost a batch. */
        UNLIMITED
    }

    /**
     * The start of a log, in its running byte count.
     *
     * @param advance in the last pass
     * @param steadyAdvance the lesser of the last two, so that a single trim predicts nothing
     */
    private record Progress(long startBytes, long advance, long steadyAdvance) {}

    Lifetimes(Database database, Heads heads) {
        this.database = database;
        this.heads = heads;
    }

    /** Observes the log starts; once in each pass. */
    void observe() {
        lifetimes.clear();
        Map<LogId, Progress> next = new HashMap<>();
        heads.all().forEach((log, head) -> {
            Progress before = progress.getOrDefault(log, new Progress(head.startBytes(), 0, 0));
            long advance = Math.max(0, head.startBytes() - before.startBytes());
            next.put(log, new Progress(head.startBytes(), advance, Math.min(advance, before.advance())));
        });
        progress = next;
    }

    boolean expiresSoon(Extent extent) {
        Progress seen = progress.get(extent.log());
        return seen != null && extent.bytesAfter() - seen.startBytes() <= PASSES * seen.steadyAdvance();
    }

    Lifetime of(LogId log) {
        return lifetimes.computeIfAbsent(log, this::estimate);
    }

    private Lifetime estimate(LogId log) {
        LogHead head = heads.head(log);
        if (head == null || head.startBytes() == 0) {
            return Lifetime.UNLIMITED;
        }
        try (IndexCursor cursor = IndexCursor.over(database)) {
            IndexEntry oldest = cursor.from(log, head.state().logStart());
            IndexEntry newest = cursor.floor(log, Math.max(0, head.end().offset() - 1));
            return oldest != null
                            && newest != null
                            && newest.appendTimeMillis() - oldest.appendTimeMillis() >= LONG_MILLIS
                    ? Lifetime.LONG
                    : Lifetime.SHORT;
        }
    }
}
