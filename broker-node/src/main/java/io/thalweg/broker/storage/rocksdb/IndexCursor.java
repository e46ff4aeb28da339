package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Walks the batches in the index at one moment: later writes are not seen. A row that describes a run is expanded into
 * its batches. For one thread; close it soon.
 */
final class IndexCursor implements AutoCloseable {
    private final Database database;
    private final @Nullable Slice upperBound;
    private final long endOffset;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private List<IndexEntry> row = List.of();
    private int inRow;

    private IndexCursor(Database database, @Nullable Slice upperBound, long endOffset) {
        this.database = database;
        this.upperBound = upperBound;
        this.endOffset = endOffset;
        this.options = new ReadOptions();
        if (upperBound != null) {
            options.setIterateUpperBound(upperBound);
        }
        this.iterator = database.rocks().newIterator(database.index(), options);
    }

    /** Over all logs. */
    static IndexCursor over(Database database) {
        return new IndexCursor(database, null, Long.MAX_VALUE);
    }

    /** Over the batches of one log that begin below an offset. */
    static IndexCursor below(Database database, LogId log, long endOffsetExclusive) {
        return new IndexCursor(database, new Slice(IndexEntry.key(log, endOffsetExclusive)), endOffsetExclusive);
    }

    /** The last batch of the log that begins at or below the offset, or null. */
    @Nullable
    IndexEntry floor(LogId log, long offset) {
        iterator.seekForPrev(IndexEntry.key(log, offset));
        load(log);
        inRow = row.size() - 1;
        while (inRow > 0
                && (row.get(inRow).baseOffset() > offset || row.get(inRow).baseOffset() >= endOffset)) {
            inRow--;
        }
        return current();
    }

    /** The first batch of the log that begins at or above the offset, or null. */
    @Nullable
    IndexEntry ceiling(LogId log, long offset) {
        IndexEntry floor = floor(log, offset);
        if (floor != null) {
            return floor.baseOffset() == offset ? floor : next(log);
        }
        iterator.seek(IndexEntry.key(log, offset));
        load(log);
        return current();
    }

    /** The batch that contains the offset, or else the first one after it; null if there is none. */
    @Nullable
    IndexEntry from(LogId log, long offset) {
        IndexEntry floor = floor(log, offset);
        if (floor == null) {
            return ceiling(log, offset);
        }
        return floor.nextOffset() > offset ? floor : next(log);
    }

    /** The batch after the one given last, or null. */
    @Nullable
    IndexEntry next(LogId log) {
        inRow++;
        return inRow < row.size() ? current() : nextRow(log);
    }

    /** The first batch of the row after that of the batch given last, or null. */
    @Nullable
    IndexEntry nextRow(LogId log) {
        iterator.next();
        load(log);
        return current();
    }

    /** The batch before the one given last, or null. */
    @Nullable
    IndexEntry previous(LogId log) {
        if (inRow == 0) {
            iterator.prev();
            load(log);
            inRow = row.size();
        }
        inRow--;
        return current();
    }

    /** All batches in the row of the one given last, including those beyond the bound of the cursor. */
    List<IndexEntry> row() {
        return row;
    }

    private @Nullable IndexEntry current() {
        return row.isEmpty() || row.get(inRow).baseOffset() >= endOffset ? null : row.get(inRow);
    }

    private void load(LogId log) {
        inRow = 0;
        row = List.of();
        if (!iterator.isValid()) {
            try {
                iterator.status();
            } catch (RocksDBException e) {
                throw database.fail("reading the index", e);
            }
            return;
        }
        byte[] key = iterator.key();
        if (log.equals(IndexEntry.logOf(key))) {
            row = IndexRow.decode(key, iterator.value());
        }
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        if (upperBound != null) {
            upperBound.close();
        }
    }
}
