package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.BooleanSupplier;

/**
 * Reads old batches in rotation, so that damage is found while other replicas still have the records. For one thread at
 * a time.
 */
final class Scrubber {
    /** A week of passes every 30 seconds. */
    private static final int PASSES_PER_ROUND = 20_160;

    private static final long PASS_MILLIS = 30_000;

    /** A smaller batch counts as this large, for the CPU time that it takes. */
    private static final int MIN_BATCH_BYTES = 2 << 10;

    private final Database database;
    private final Heads heads;
    private final DataReader data;
    private final TableCatalog catalog;
    private final long tableBytes;

    /** The position from which the next pass goes on. */
    private long table = -1;

    /** Tables are checked whole, so a pass may leave a debt or a rest to the next one. */
    private long budget;

    private long lastMillis;
    private long scrubbedBytes;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    Scrubber(Database database, Heads heads, DataReader data, TableCatalog catalog, long tableBytes) {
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
     * @param betweenTables may add and delete tables, and returns whether to continue
     */
    void scrub(Pass pass, BooleanSupplier betweenTables) {
        NavigableMap<Long, TableUsage> tables = catalog.usages();
        long sinceLast = pass.nowMillis() - lastMillis;
        // Passes are more frequent while the disk fills up, and then the disk has enough to do.
        if (tables.isEmpty() || (sinceLast > 0 && sinceLast < PASS_MILLIS / 2)) {
            return;
        }
        lastMillis = pass.nowMillis();
        if (table < 0) {
            // A broker that is restarted often must not check the same tables every time.
            table = List.copyOf(tables.keySet()).get(Math.floorMod(pass.nowMillis() / PASS_MILLIS, tables.size()));
        }
        budget = Math.min(budget, tableBytes / 2) + Math.max(tableBytes, heads.sizeBytes() / PASSES_PER_ROUND);
        try {
            for (int visited = 0; visited < tables.size() && budget > tableBytes / 2; visited++) {
                Map.Entry<Long, TableUsage> next = tables.ceilingEntry(table);
                scrub((next == null ? tables.firstEntry() : next).getValue(), pass);
                if (!betweenTables.getAsBoolean()) {
                    return;
                }
            }
        } finally {
            buffer = ByteBuffer.allocate(0);
            data.closeFiles();
        }
    }

    private void scrub(TableUsage usage, Pass pass) {
        FileOrder reads = new FileOrder(data.loader());
        for (Extent extent : catalog.extents(usage)) {
            extent.liveBatches(database, heads, usage.table(), batches -> {
                reads.add(extent.log(), batches);
                if (reads.isFull()) {
                    reads.visit(pass, group -> check(group, pass));
                }
                return true;
            });
        }
        reads.visit(pass, group -> check(group, pass));
        budget -= MIN_BATCH_BYTES;
        table = usage.table().first() + 1;
    }

    private void check(FileOrder.Group group, Pass pass) {
        LogHead head = heads.head(group.log());
        if (head == null) {
            return;
        }
        if (buffer.capacity() < group.bytes()) {
            buffer = ByteBuffer.allocate(group.bytes());
        }
        try {
            data.readAll(group.log(), head, group.batches(), buffer.clear());
        } catch (LogDamage damage) {
            pass.suspect(damage);
        }
        scrubbedBytes += group.bytes();
        budget -= Math.max(MIN_BATCH_BYTES, group.bytes());
    }
}
