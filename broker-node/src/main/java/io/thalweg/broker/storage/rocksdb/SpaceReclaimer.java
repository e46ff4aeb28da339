package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.storage.rocksdb.LiveRuns.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Gives dead space back. A table without a live batch is deleted, wherever it lies. When what is left is mostly dead,
 * because a quiet log keeps old batches among those of busy ones, the oldest live batches are moved to the front, step
 * by step, until half of the dead bytes lie below them; those files go with the next call. For one thread at a time.
 */
final class SpaceReclaimer {
    private static final int TOLERATED_BUFFERS = 4;
    private static final int STEPS_OF_BUFFER = 2;
    private static final int MOST_STEPS = 32;
    /** Moved batches are on the disk twice until the next call. Beyond the first step they take 1/8 of the room. */
    private static final int PART_OF_ROOM = 8;

    private final Database database;
    private final Heads heads;
    private final LiveRuns runs;
    private final DeadTables deadTables;
    private final SerialWriter writer;
    private final Runnable sync;
    private final LongSupplier freeBytes;
    /** Dead bytes that are left alone, beside as much as is live. */
    private final long toleratedBytes;

    private final long stepBytes;
    private boolean hasCopiesInJournal;
    private volatile boolean stopped;

    /**
     * @param sync makes durable what was written
     * @param freeBytes of the disk
     */
    SpaceReclaimer(
            Database database,
            Heads heads,
            SerialWriter writer,
            StorageSettings settings,
            Runnable sync,
            LongSupplier freeBytes) {
        this.database = database;
        this.heads = heads;
        this.runs = new LiveRuns(database, heads);
        this.deadTables = new DeadTables(database, heads, runs);
        this.writer = writer;
        this.sync = sync;
        this.freeBytes = freeBytes;
        this.toleratedBytes = TOLERATED_BUFFERS * settings.dataWriteBufferBytes();
        this.stepBytes = settings.dataWriteBufferBytes() / STEPS_OF_BUFFER;
    }

    /** A call that is under way ends soon; from any thread. */
    void stop() {
        stopped = true;
    }

    /** @return bytes of files removed */
    long reclaim() {
        // Decide first, make durable second, delete last. A log start that moves after the flush may be lost with the
        // power, and then its log needs its tables.
        long nextPosition = writer.nextPosition();
        NavigableSet<Batch> oldest = runs.firstBatches(() -> stopped);
        if (oldest == null) {
            return 0;
        }
        List<DataTable> dead = deadTables.find(nextPosition, () -> stopped);
        if (!dead.isEmpty()) {
            dead.stream().filter(table -> table.level() == 0).forEach(this::moveOutOfLevelZero);
            database.prepareToDeleteTables();
        }
        sync.run();
        long before = fileBytes();
        if (!dead.isEmpty()) {
            delete(dead);
        }
        database.tablesRemoved();
        long left = fileBytes();
        long live = liveBytes();
        if (left > 2 * live + toleratedBytes) {
            relocate((left - live) / 2, oldest, nextPosition);
        }
        return Math.max(0, before - left);
    }

    /**
     * Moves batches and puts the copies into tables at once. A replay ends at the first damaged frame, so in the
     * journal one flipped bit of any log would cost all copies after it once their index rows are flushed.
     */
    private void relocate(long wantedBytes, NavigableSet<Batch> oldest, long nextPosition) {
        try {
            moveUntilFreed(wantedBytes, oldest, nextPosition);
        } catch (LogDamage damage) {
            ingestCopies();
            throw damage;
        }
        ingestCopies();
    }

    private void ingestCopies() {
        if (hasCopiesInJournal) {
            writer.rollJournal();
            database.ingestFullFiles();
            hasCopiesInJournal = false;
        }
    }

    /** Each step is synced, so that no producer's sync has more than one of them to wait for. */
    private void moveUntilFreed(long wantedBytes, NavigableSet<Batch> oldest, long nextPosition) {
        long mostBytes = Math.min(MOST_STEPS * stepBytes, freeBytes.getAsLong() / PART_OF_ROOM);
        long moved = moveStep(oldest, nextPosition);
        while (!stopped
                && !oldest.isEmpty()
                && moved + stepBytes <= mostBytes
                && fileBytesBelow(oldest.first().entry().position()) - moved < wantedBytes) {
            sync.run();
            moved += moveStep(oldest, nextPosition);
        }
    }

    /** @return bytes moved */
    private long moveStep(NavigableSet<Batch> oldest, long nextPosition) {
        long moved = 0;
        try (IndexCursor cursor = IndexCursor.over(database)) {
            while (moved < stepBytes && !oldest.isEmpty()) {
                Batch batch = oldest.first();
                oldest.remove(batch);
                long bytes = writer.move(batch.log(), batch.entry());
                if (bytes > 0) {
                    runs.moved(batch);
                    hasCopiesInJournal = true;
                    moved += bytes;
                }
                IndexEntry next = cursor.ceiling(batch.log(), batch.entry().nextOffset());
                if (next != null && next.position() > batch.entry().position() && next.position() < nextPosition) {
                    oldest.add(new Batch(batch.log(), next));
                }
            }
        }
        return moved;
    }

    private long liveBytes() {
        return heads.all().values().stream().mapToLong(LogHead::sizeBytes).sum();
    }

    /** RocksDB deletes no file in level 0. The table overlaps no other, so it is not copied to change its level. */
    private void moveOutOfLevelZero(DataTable table) {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kSkip);
            database.rocks()
                    .compactRange(
                            database.data(), DataReader.key(table.first()), DataReader.key(table.last()), options);
        } catch (RocksDBException e) {
            throw database.fail("moving a table out of level 0", e);
        }
    }

    /** Deletes only files that lie entirely within the positions of a dead table. */
    private void delete(List<DataTable> dead) {
        List<byte[]> ranges = new ArrayList<>();
        for (DataTable table : dead) {
            ranges.add(DataReader.key(table.first()));
            ranges.add(DataReader.key(table.last()));
        }
        try {
            database.rocks().deleteFilesInRanges(database.data(), ranges, true);
        } catch (RocksDBException e) {
            throw database.fail("deleting files", e);
        }
    }

    private long fileBytesBelow(long position) {
        try (Slice from = new Slice(DataReader.key(0));
                Slice to = new Slice(DataReader.key(position))) {
            return database.rocks()
                    .getApproximateSizes(
                            database.data(), List.of(new Range(from, to)), SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    private long fileBytes() {
        try {
            return database.rocks().getLongProperty(database.data(), "rocksdb.live-sst-files-size");
        } catch (RocksDBException e) {
            throw database.fail("asking for the size of the files", e);
        }
    }
}
