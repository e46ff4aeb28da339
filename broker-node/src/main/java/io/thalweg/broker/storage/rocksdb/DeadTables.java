package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.storage.rocksdb.LiveRuns.Batch;
import io.thalweg.broker.storage.rocksdb.LiveRuns.Run;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Finds the tables into which no live index row points. For one thread at a time.
 *
 * <p>For each table one live batch is remembered, so a pass normally costs one index lookup per table. When that batch
 * has died, every run of {@link LiveRuns} that spans the table is searched for another one by bisection. A table is
 * dead only if that search finds none: what is remembered can keep a table, but never delete one.
 */
final class DeadTables {
    private final Database database;
    private final Heads heads;
    private final LiveRuns runs;

    /** A batch of each table that was live in the previous pass. */
    private Map<DataTable, Batch> liveBatches = new HashMap<>();

    DeadTables(Database database, Heads heads, LiveRuns runs) {
        this.database = database;
        this.heads = heads;
        this.runs = runs;
    }

    /**
     * Returns the dead tables, or none if it was stopped. The writes that made them dead may not be durable yet.
     *
     * @param nextPosition of the writer before {@link LiveRuns#firstBatches} was last called, successfully. The rows of
     *     all lower positions were written by then and can only die, so concurrent writes cannot revive a table
     */
    List<DataTable> find(long nextPosition, BooleanSupplier stopped) {
        Map<DataTable, Batch> confirmed = new HashMap<>();
        List<DataTable> candidates = new ArrayList<>();
        try (IndexCursor cursor = IndexCursor.over(database)) {
            for (DataTable table : DataTable.list(database)) {
                Batch known = liveBatches.get(table);
                if (known != null && isLive(cursor, known)) {
                    confirmed.put(table, known);
                } else if (table.last() < nextPosition) {
                    candidates.add(table);
                }
            }
            liveBatches = confirmed;
            for (Run run : candidates.isEmpty() ? List.<Run>of() : runs.all(cursor)) {
                if (stopped.getAsBoolean()) {
                    return List.of();
                }
                candidates = withoutBatchOf(run, cursor, candidates);
            }
        }
        return candidates;
    }

    private boolean isLive(IndexCursor cursor, Batch batch) {
        LogHead head = heads.head(batch.log());
        IndexEntry entry = batch.entry();
        return head != null
                && entry.nextOffset() > head.state().logStart()
                && entry.equals(cursor.floor(batch.log(), entry.baseOffset()));
    }

    /** Returns the tables that hold no batch of the run, and remembers a batch for each of the others. */
    private List<DataTable> withoutBatchOf(Run run, IndexCursor cursor, List<DataTable> ascending) {
        List<DataTable> left = new ArrayList<>();
        IndexEntry entry = run.first();
        for (DataTable table : ascending) {
            if (entry.position() < table.first() && table.first() <= run.last().position()) {
                entry = firstAtOrAbove(cursor, run, entry, table.first());
            }
            if (table.contains(entry.position())) {
                liveBatches.put(table, new Batch(run.log(), entry));
            } else {
                left.add(table);
            }
        }
        return left;
    }

    /** The position lies above that of {@code below} and not above that of the run's last batch. */
    private static IndexEntry firstAtOrAbove(IndexCursor cursor, Run run, IndexEntry below, long position) {
        IndexEntry found = run.last();
        long low = below.nextOffset();
        while (low < found.baseOffset()) {
            long middle = (low + found.baseOffset()) >>> 1;
            IndexEntry entry = cursor.floor(run.log(), middle);
            if (entry == null) {
                throw new IllegalStateException("log " + run.log() + " has no index row at or below " + middle);
            }
            if (entry.position() >= position) {
                found = entry;
            } else {
                low = Math.max(middle + 1, entry.nextOffset());
            }
        }
        return found;
    }
}
