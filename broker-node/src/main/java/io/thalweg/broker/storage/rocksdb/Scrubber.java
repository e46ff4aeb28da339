package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * Reads old batches in rotation, so that damage is found while other replicas still have the records. For one thread at
 * a time.
 */
final class Scrubber {
    /** A week of passes every 30 seconds. */
    private static final int PASSES_PER_ROUND = 20_160;

    private static final long PASS_MILLIS = 30_000;

    /** A batch outside a run takes a read of its own, and counts as at least this large. */
    private static final int MIN_READ_BYTES = 8 << 10;

    private final Database database;
    private final Heads heads;
    private final DataReader data;
    private final TableCatalog catalog;
    private final long tableBytes;

    /** Where the next pass goes on: the first position of a table, an extent in its list, and an offset in that. */
    private long table = -1;

    private int extent;
    private long offset;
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

    /** Checks the share of one pass: a table's worth, or what it takes to check everything in a week. */
    void scrub(Pass pass) {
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
        budget = Math.max(tableBytes, heads.sizeBytes() / PASSES_PER_ROUND);
        try {
            for (int visited = 0; visited < tables.size() && budget > 0; visited++) {
                Map.Entry<Long, TableUsage> next = tables.ceilingEntry(table);
                scrub((next == null ? tables.firstEntry() : next).getValue(), pass);
            }
        } finally {
            buffer = ByteBuffer.allocate(0);
            data.closeFiles();
        }
    }

    private void scrub(TableUsage usage, Pass pass) {
        if (table != usage.table().first()) {
            moveTo(usage.table().first());
        }
        List<Extent> extents = catalog.extents(usage);
        budget -= MIN_READ_BYTES;
        for (; extent < extents.size(); extent++, offset = 0) {
            Extent whole = extents.get(extent);
            whole.from(offset)
                    .liveBatches(database, heads, usage.table(), batches -> check(whole.log(), batches, pass));
            if (budget <= 0) {
                return;
            }
        }
        moveTo(table + 1);
    }

    private void moveTo(long position) {
        table = position;
        extent = 0;
        offset = 0;
    }

    private boolean check(LogId log, List<IndexEntry> batches, Pass pass) {
        LogHead head = heads.head(log);
        for (int index = 0; head != null && index < batches.size() && budget > 0; index++) {
            IndexEntry batch = batches.get(index);
            if (buffer.capacity() < batch.length()) {
                buffer = ByteBuffer.allocate(batch.length());
            }
            try {
                data.read(log, head, batch, buffer.clear());
            } catch (LogDamage damage) {
                pass.suspect(damage);
            }
            scrubbedBytes += batch.length();
            budget -= DataTable.isInRun(batch.position()) ? batch.length() : Math.max(MIN_READ_BYTES, batch.length());
            offset = batch.nextOffset();
        }
        pass.step();
        return budget > 0;
    }
}
