package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.record.LogId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how long the batches of logs will live, from their retention settings and from their past, which also
 * covers trims and compaction. The estimates decide what is worth copying, never what is deleted. For one thread at a
 * time.
 */
final class Lifetimes {
    private static final long LONG_MILLIS = Duration.ofHours(1).toMillis();

    /** An extent is about to expire if the log start passes it within so many passes. */
    private static final int PASSES = 2;

    private final Database database;
    private final Heads heads;
    private final Map<LogId, Estimate> lifetimes = new HashMap<>();
    private ReclaimControl settings = ReclaimControl.UNLIMITED;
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

    /** An estimate takes two lookups in the index, so it is kept while its inputs stay the same. */
    private record Estimate(@Nullable LogHead head, ReclaimControl.Retention retention, long millis) {}

    Lifetimes(Database database, Heads heads) {
        this.database = database;
        this.heads = heads;
    }

    void useSettingsOf(ReclaimControl control) {
        settings = control;
    }

    /** Observes the log starts; once in each pass. */
    void observe() {
        lifetimes.entrySet().removeIf(known -> isOutdated(known.getKey(), known.getValue()));
        Map<LogId, Progress> next = new HashMap<>();
        heads.all().forEach((log, head) -> {
            Progress before = progress.getOrDefault(log, new Progress(head.startBytes(), 0, 0));
            long advance = Math.max(0, head.startBytes() - before.startBytes());
            next.put(log, new Progress(head.startBytes(), advance, Math.min(advance, before.advance())));
        });
        progress = next;
    }

    private boolean isOutdated(LogId log, Estimate estimate) {
        LogHead head = heads.head(log);
        return head == null
                || !head.equals(estimate.head())
                || !settings.retention(log).equals(estimate.retention());
    }

    boolean expiresSoon(Extent extent) {
        Progress seen = progress.get(extent.log());
        return seen != null && extent.bytesAfter() - seen.startBytes() <= PASSES * seen.steadyAdvance();
    }

    Lifetime of(LogId log) {
        LogHead head = heads.head(log);
        if (millis(log) < LONG_MILLIS) {
            return Lifetime.SHORT;
        }
        return head == null || head.startBytes() == 0 ? Lifetime.UNLIMITED : Lifetime.LONG;
    }

    /** Returns {@link Long#MAX_VALUE} if no end is in sight. */
    long millis(LogId log) {
        return lifetimes.computeIfAbsent(log, this::estimate).millis();
    }

    private Estimate estimate(LogId log) {
        LogHead head = heads.head(log);
        ReclaimControl.Retention retention = settings.retention(log);
        return new Estimate(head, retention, estimateMillis(log, head, retention));
    }

    private long estimateMillis(LogId log, @Nullable LogHead head, ReclaimControl.Retention retention) {
        if (head == null || (head.startBytes() == 0 && retention.bytes() == Long.MAX_VALUE)) {
            return retention.millis();
        }
        try (IndexCursor cursor = IndexCursor.over(database)) {
            IndexEntry oldest = cursor.from(log, head.state().logStart());
            IndexEntry newest = cursor.floor(log, Math.max(0, head.end().offset() - 1));
            long span = oldest == null || newest == null
                    ? 0
                    : Math.max(1, newest.appendTimeMillis() - oldest.appendTimeMillis());
            double growth =
                    head.startBytes() > 0 ? 1 : (double) retention.bytes() / (double) Math.max(1, head.sizeBytes());
            return Math.min(retention.millis(), (long) (growth * (double) span));
        }
    }
}
