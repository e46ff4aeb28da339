package io.thalweg.broker.keys;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.partition.TransactionView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One pass of a lookup over one state of the log. It reads the batches to which the index points, and compares whole
 * keys. A collision, an aborted record and a removed record are therefore the same: a row that leads to nothing.
 */
final class KeySearch {
    static final int MAX_BATCHES = 64;

    private static final long UNSEARCHED = Long.MIN_VALUE;
    private static final int MAX_PAGE_BYTES = 1 << 20;

    /** A page that has more does not wait for the disk, so that waiting lookups hold little memory. */
    private static final int MAX_WAITING_PAGE_BYTES = 16 << 10;

    /** The heap that a record or a header takes besides its bytes. */
    private static final int OBJECT_BYTES = 100;

    enum Status {
        DONE,
        UNFINISHED,
        /** The result depends on an open transaction. */
        UNDECIDED,
        /** The store has dropped a batch of this state of the log. */
        OUTDATED
    }

    private final KeyQuery query;
    private final KeyVisibility visibility;
    private final KeyedLog log;
    private final long hash;
    private final long end;
    private final boolean ascending;
    private final List<KeyedRecord> found = new ArrayList<>(1);
    private final List<OpenTransaction> passed = new ArrayList<>(0);

    private final @Nullable TailStart tail;

    /** The next offset to examine, in the direction of the search. */
    private long cursor;

    /** The offset of the key's last mark, at which its history begins. */
    private long erasedBelow = UNSEARCHED;

    private long nextPage = -1;
    private long firstOpen = -1;
    private long pageBytes;
    private long readBytes;
    private int removedRecords;

    /** @param end the offset below which both the index and the log are complete */
    KeySearch(KeyQuery query, KeyVisibility visibility, KeyedLog log, long hash, long end) {
        this.query = query;
        this.visibility = visibility;
        this.log = log;
        this.hash = hash;
        this.end = end;
        this.ascending = query.kind() == KeyQuery.Kind.HISTORY;
        this.cursor = ascending ? Math.max(query.fromOffset(), log.logStart()) : Math.min(end, visibility.below()) - 1;
        this.tail = query.fromOffset() == KeyQuery.FROM_END ? new TailStart(query, visibility, log, hash, end) : null;
    }

    /** Completes the search for a last record if the cache has its result. Reads only memory. */
    boolean recall(Generation rows) {
        HotKeys.Newest known = ascending ? null : rows.newest(hash);
        if (known == null || known.row() > cursor) {
            return false;
        }
        if (!inRange(known.row())) {
            return true;
        }
        HotKeys.Copy copy = known.copy();
        if (copy == null
                || !copy.edition().equals(log.edition())
                || !query.key().equals(copy.record().content().key())) {
            return false;
        }
        found.add(copy.record());
        readBytes += copy.readBytes();
        return true;
    }

    /** Reads up to {@link #MAX_BATCHES} batches. After a {@link NotCached}, the next call continues. */
    Status run(Generation rows) {
        if (ascending && erasedBelow == UNSEARCHED) {
            long mark = LastErasure.find(rows, log, query.key(), hash, log.logStart(), end);
            if (mark == LastErasure.OUTDATED) {
                return Status.OUTDATED;
            }
            erasedBelow = mark;
            cursor = Math.max(cursor, mark);
        }
        if (tail != null) {
            Status counted = tail.run(rows);
            if (counted != Status.DONE) {
                return counted;
            }
            cursor = Math.max(cursor, tail.offset());
        }
        for (int batches = 0; ; batches++) {
            long candidate = inRange(cursor) ? rows.find(hash, cursor, !ascending) : -1;
            if (!inRange(candidate)) {
                return Status.DONE;
            }
            if (batches == MAX_BATCHES) {
                return found.isEmpty() ? Status.UNFINISHED : endPage(candidate);
            }
            LogSlice slice;
            try {
                slice = log.read(candidate, 1);
            } catch (NotCached miss) {
                if (pageBytes > MAX_WAITING_PAGE_BYTES) {
                    return endPage(candidate);
                }
                throw miss;
            }
            Status status = examine(rows, slice, candidate);
            if (status != Status.UNFINISHED) {
                return status;
            }
        }
    }

    private boolean inRange(long offset) {
        return offset >= log.logStart() && offset < end;
    }

    private Status examine(Generation rows, LogSlice slice, long candidate) {
        if (slice.nextOffset() <= candidate) {
            return Status.OUTDATED;
        }
        readBytes += slice.batches().remaining();
        cursor = ascending ? slice.nextOffset() : Math.min(candidate, slice.baseOffset()) - 1;
        RecordBatch batch = slice.isEmpty() ? null : RecordBatch.wrap(slice.batches());
        if (batch == null || batch.isControl() || batch.baseOffset() > candidate) {
            removedRecords++;
            cursor = ascending ? Math.max(candidate + 1, slice.baseOffset()) : candidate - 1;
            return Status.UNFINISHED;
        }
        TransactionView transactions = log.log().transactions();
        boolean open = transactions.isOpen(batch) && !visibility.isOwn(batch);
        if (!open && transactions.isAborted(batch)) {
            return Status.UNFINISHED;
        }
        Status status;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            status = ascending ? addAll(batch, walk, candidate, open) : addLast(batch, walk, candidate, open);
        }
        // A transaction sees its own records, but may still abort.
        if (!ascending && status == Status.DONE && !transactions.isOpen(batch)) {
            rows.remember(hash, new HotKeys.Copy(found.getFirst(), log.edition(), batch.length()));
        }
        return status;
    }

    private Status addLast(RecordBatch batch, RecordWalk walk, long candidate, boolean open) {
        KeyedRecord last = null;
        long offset = -1;
        while (offset < candidate && walk.next()) {
            offset = walk.offset();
            last = offset <= candidate && matches(walk) ? copy(batch, walk) : last;
        }
        removedRecords += offset == candidate ? 0 : 1;
        if (last != null && open) {
            pass(batch);
        }
        if (last == null || (open && query.kind() == KeyQuery.Kind.LATEST)) {
            return Status.UNFINISHED;
        }
        found.add(last);
        return open ? Status.UNDECIDED : Status.DONE;
    }

    /** A reader that continues after a page must not miss the records of a transaction that commits later. */
    private Status addAll(RecordBatch batch, RecordWalk walk, long candidate, boolean open) {
        boolean removed = true;
        while (walk.next()) {
            removed &= walk.offset() != candidate;
            if (walk.offset() < candidate || !matches(walk)) {
                continue;
            }
            if (open) {
                pass(batch);
                firstOpen = firstOpen < 0 ? walk.offset() : firstOpen;
                return Status.UNFINISHED;
            }
            if (firstOpen >= 0) {
                return found.isEmpty() ? Status.UNDECIDED : endPage(firstOpen);
            }
            if (!found.isEmpty()
                    && (found.size() == query.maxRecords() || pageBytes + walk.recordBytes() > MAX_PAGE_BYTES)) {
                return endPage(walk.offset());
            }
            KeyedRecord record = copy(batch, walk);
            found.add(record);
            pageBytes += walk.recordBytes() + (1L + record.content().headers().size()) * OBJECT_BYTES;
        }
        removedRecords += removed ? 1 : 0;
        return Status.UNFINISHED;
    }

    /** Notes that the result lacks a record of the key, because the transaction of this batch is open. */
    private void pass(RecordBatch batch) {
        for (OpenTransaction open : log.log().transactions().open()) {
            if (open.producerId() == batch.producerId()
                    && open.number() == batch.transactionNumber()
                    && !passed.contains(open)) {
                passed.add(open);
            }
        }
    }

    List<OpenTransaction> passed() {
        return passed;
    }

    private Status endPage(long next) {
        nextPage = firstOpen < 0 ? next : firstOpen;
        return Status.DONE;
    }

    private boolean matches(RecordWalk walk) {
        return inRange(walk.offset()) && query.key().equals(walk.key());
    }

    private static KeyedRecord copy(RecordBatch batch, RecordWalk walk) {
        return new KeyedRecord(walk.offset(), walk.toPlain(), batch.appendTimeMillis(), batch.leaderEpoch());
    }

    KeyedLog log() {
        return log;
    }

    long end() {
        return end;
    }

    /** Whether compaction has removed many of the records to which the rows point. */
    boolean isSlow() {
        return removedRecords >= MAX_BATCHES / 2;
    }

    SearchedRange range() {
        long from =
                tail != null && tail.isFull() ? Long.MAX_VALUE : Math.max(Math.max(0, erasedBelow), query.fromOffset());
        long resume = nextPage >= 0 ? nextPage : firstOpen >= 0 ? firstOpen : Math.max(end, query.fromOffset());
        return new SearchedRange(from, log.logStart(), log.cleanedEnd(), resume);
    }

    int missingRecords() {
        return tail == null ? 0 : tail.missing();
    }

    KeyResult result() {
        long bytes = readBytes + (tail == null ? 0 : tail.readBytes());
        return new KeyResult(List.copyOf(found), nextPage, hash, log.leaderEpoch(), end, bytes);
    }
}
