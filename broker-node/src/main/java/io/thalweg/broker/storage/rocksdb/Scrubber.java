package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BooleanSupplier;

/**
 * Reads old batches in rotation, so that damage is found while other replicas still have the records. For one thread at
 * a time.
 *
 * <p>It checks the tables of the journal and the run tables in turn. A turn ends with the table that was the newest
 * when it began: otherwise a store that is written faster than it is scrubbed would never get to the other kind.
 */
final class Scrubber {
    private static final long ROUND_MILLIS = Duration.ofDays(7).toMillis();
    private static final long PASS_MILLIS = 30_000;

    /** A late pass makes up for at most this much time, so that it does not delay the jobs of the next one further. */
    private static final long MAX_SHARE_MILLIS = 2 * PASS_MILLIS;

    /** A round of fewer tables takes minutes, so its position is not worth writing to an idle store. */
    private static final int MIN_TABLES_TO_STORE = 32;

    /** A smaller batch counts as this large, for the CPU time that it takes. */
    private static final int MIN_BATCH_BYTES = 2 << 10;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;
    private final DataReader data;
    private final TableCatalog catalog;
    private final long tableBytes;

    /** The position from which the next pass goes on. */
    private long table = -1;

    /** The last position of this turn. */
    private long end;

    /** Tables are checked whole, so a pass may leave a debt or a rest to the next one. */
    private long budget;

    private long lastMillis;
    private long scrubbedBytes;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    Scrubber(
            Database database,
            Heads heads,
            SerialWriter writer,
            DataReader data,
            TableCatalog catalog,
            long tableBytes) {
        this.writer = writer;
        this.database = database;
        this.heads = heads;
        this.data = data;
        this.catalog = catalog;
        this.tableBytes = tableBytes;
    }

    long scrubbedBytes() {
        return scrubbedBytes;
    }

    /**
     * Checks the share of one pass: a table's worth, or what it takes to check everything in a week.
     *
     * @param mayStore whether the position may be written
     * @param betweenTables may add and delete tables, and returns whether to continue
     */
    void scrub(Pass pass, boolean mayStore, BooleanSupplier betweenTables) {
        NavigableMap<Long, TableUsage> tables = catalog.usages();
        long sinceLast = pass.nowMillis() - lastMillis;
        // Passes are more frequent while the disk fills up, and then the disk has enough to do.
        if (tables.isEmpty() || (sinceLast > 0 && sinceLast < PASS_MILLIS / 2)) {
            return;
        }
        lastMillis = pass.nowMillis();
        if (table < 0) {
            resume(tables, pass.nowMillis());
        }
        long shareMillis = sinceLast > 0 ? Math.min(MAX_SHARE_MILLIS, sinceLast) : PASS_MILLIS;
        budget = Math.min(budget, tableBytes / 2)
                + Math.max(tableBytes, heads.sizeBytes() / (ROUND_MILLIS / shareMillis));
        try {
            for (int visited = 0; visited < tables.size() && budget > tableBytes / 2; visited++) {
                scrub(next(tables), pass);
                if (mayStore && tables.size() >= MIN_TABLES_TO_STORE) {
                    storePosition();
                }
                if (!betweenTables.getAsBoolean()) {
                    return;
                }
            }
        } finally {
            buffer = ByteBuffer.allocate(0);
            data.closeFiles();
        }
    }

    /** A broker that is restarted often must not check the same tables every time. */
    private void resume(NavigableMap<Long, TableUsage> tables, long nowMillis) {
        table = StateReader.number(database, StateRows.CollectorValue.SCRUB_POSITION.key(), -1);
        end = StateReader.number(database, StateRows.CollectorValue.SCRUB_END.key(), 0);
        if (table < 0 || tables.size() < MIN_TABLES_TO_STORE) {
            int skipped = Math.floorMod(nowMillis / PASS_MILLIS, tables.size());
            beginTurn(tables, tables.keySet().stream().skip(skipped).findFirst().orElseThrow());
        }
    }

    private void storePosition() {
        writer.writeRows(rows -> {
            rows.put(Family.STATE, StateRows.CollectorValue.SCRUB_POSITION.key(), StateRows.number(table));
            rows.put(Family.STATE, StateRows.CollectorValue.SCRUB_END.key(), StateRows.number(end));
        });
    }

    /** @param tables at least one */
    private TableUsage next(NavigableMap<Long, TableUsage> tables) {
        Map.Entry<Long, TableUsage> next = tables.ceilingEntry(table);
        if (next != null && next.getKey() <= end) {
            return next.getValue();
        }
        next = DataTable.isInRun(end) ? null : tables.ceilingEntry(DataTable.FIRST_RUN_POSITION);
        TableUsage first = (next == null ? tables.firstEntry() : next).getValue();
        beginTurn(tables, first.first());
        return first;
    }

    private void beginTurn(NavigableMap<Long, TableUsage> tables, long first) {
        table = first;
        end = DataTable.isInRun(first) ? tables.lastKey() : tables.lowerKey(DataTable.FIRST_RUN_POSITION);
    }

    private void scrub(TableUsage usage, Pass pass) {
        FileOrder reads = new FileOrder(data.loader());
        for (Extent extent : catalog.extents(usage)) {
            extent.liveBatches(database, heads, usage.table(), batches -> {
                reads.add(extent.log(), batches);
                if (reads.isFull()) {
                    reads.visit(pass, (group, window) -> check(group, window, pass));
                }
                return true;
            });
        }
        reads.visit(pass, (group, window) -> check(group, window, pass));
        budget -= MIN_BATCH_BYTES;
        table = usage.table().first() + 1;
    }

    private void check(FileOrder.Group group, ReadWindow window, Pass pass) {
        LogHead head = heads.head(group.log());
        if (head == null) {
            return;
        }
        if (buffer.capacity() < group.bytes()) {
            buffer = ByteBuffer.allocate(group.bytes());
        }
        try {
            data.readGroup(head, group, window, buffer.clear());
        } catch (LogDamage damage) {
            pass.suspect(damage);
        }
        scrubbedBytes += group.bytes();
        budget -= Math.max(MIN_BATCH_BYTES, group.bytes());
    }
}
