package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.HeadDraft;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Writes everything, one write after the other. The collector takes the lock briefly to change rows; it never reads or
 * writes a batch while it holds the lock.
 */
final class SerialWriter implements AutoCloseable {
    private final Object lock = new Object();
    private final Database database;
    private final Heads heads;

    @GuardedBy("lock")
    private final ChangeWriter writer;

    @GuardedBy("lock")
    private long nextPosition;

    private volatile long sequence;
    private volatile long appendedBytes;

    SerialWriter(Database database, Heads heads) {
        this.database = database;
        this.heads = heads;
        this.writer = new ChangeWriter(database);
    }

    /** Goes on where the stored counters say. */
    void load() {
        synchronized (lock) {
            StateRows.Counters counters = database.counters();
            sequence = counters.sequence();
            nextPosition = counters.nextPosition();
        }
    }

    long sequence() {
        return sequence;
    }

    /** Bytes of all batches that were appended since the start. */
    long appendedBytes() {
        return appendedBytes;
    }

    /** Every later batch gets this position or a higher one. */
    long nextPosition() {
        synchronized (lock) {
            return nextPosition;
        }
    }

    /** {@link ChangeWriter#cutCount}. */
    long cutCount() {
        synchronized (lock) {
            return writer.cutCount();
        }
    }

    /** Runs a short query while no write is in progress, so that the heads and the index agree. */
    <T> T betweenWrites(Supplier<T> query) {
        synchronized (lock) {
            return query.get();
        }
    }

    void write(LogChanges changes) {
        synchronized (lock) {
            long next = sequence + 1;
            HeadDraft draft = new HeadDraft(heads);
            writer.begin(draft, nextPosition);
            changes.forEach(writer);
            database.write(writer.finish(next));
            writer.stored();
            nextPosition = writer.nextPosition();
            heads.publish(draft);
            appendedBytes = appendedBytes() + writer.appendedBytes();
            sequence = next;
        }
    }

    /** Stores rows of the collector as one frame. The write sequence stays the same. */
    void writeRows(Consumer<Rows> content) {
        synchronized (lock) {
            Rows rows = writer.emptyRows();
            content.accept(rows);
            database.write(rows);
        }
    }

    /** {@link RunRows#redirect}, unless the log start has passed all of the batches. */
    void redirect(LogId log, List<IndexEntry> copies, long lastPosition) {
        long end = copies.get(copies.size() - 1).nextOffset();
        // Brings the index blocks into the cache, so that writers do not wait for the disk.
        try (IndexCursor cursor = IndexCursor.below(database, log, end)) {
            cursor.floor(log, end - 1);
            cursor.floor(log, Math.max(0, copies.get(0).baseOffset() - 1));
        }
        synchronized (lock) {
            LogHead head = heads.head(log);
            if (head == null || end <= head.state().logStart()) {
                return;
            }
            Rows rows = writer.emptyRows();
            try (IndexCursor cursor = IndexCursor.below(database, log, end)) {
                if (!RunRows.redirect(cursor, rows, log, copies, lastPosition)) {
                    return;
                }
            }
            database.write(rows);
            writer.reindexed(log, copies.get(0).baseOffset());
        }
    }

    /** Returns the offset from which writes will add time marks to a log; 0 if the log does not exist. */
    long marksFrom(LogId log) {
        synchronized (lock) {
            LogHead head = heads.head(log);
            return head == null ? 0 : writer.marksFrom(log, head.end().offset());
        }
    }

    /** Stores a time mark, unless the log has lost the last batch that the mark covers. */
    void putMark(LogId log, TimeMarks.Mark mark, IndexEntry last) {
        synchronized (lock) {
            try (IndexCursor cursor = IndexCursor.below(database, log, last.nextOffset())) {
                if (last.equals(cursor.floor(log, last.baseOffset()))) {
                    writeRows(rows -> TimeMarks.put(rows, log, mark));
                }
            }
        }
    }

    /** Ends the open journal file. The first frame of the next one only repeats the counters. */
    void rollJournal() {
        synchronized (lock) {
            Rows rows = writer.emptyRows();
            rows.put(Family.STATE, StateRows.countersKey(), new StateRows.Counters(sequence, nextPosition).value());
            database.writeToNewFile(rows);
        }
    }

    /** What {@link #noteTime} was given last, 0 if it never was. */
    long notedTime() {
        return StateReader.number(database, StateRows.timeKey(), 0);
    }

    /** What {@link #noteDoubt} was given last. */
    DoubtedClock notedDoubt() {
        byte[] row = StateReader.value(database, StateRows.doubtKey());
        return row == null ? DoubtedClock.NONE : StateRows.doubt(row);
    }

    /** Remembers a time that has passed. */
    void noteTime(long millis) {
        noteClock(StateRows.timeKey(), StateRows.number(millis));
    }

    /** Remembers a clock that is in doubt. */
    void noteDoubt(DoubtedClock clock) {
        noteClock(StateRows.doubtKey(), StateRows.doubtValue(clock));
    }

    /** Every start writes these rows, even one that then fails, so they must not raise the directory's format. */
    private void noteClock(byte[] key, byte[] value) {
        synchronized (lock) {
            Rows rows = writer.emptyRows();
            rows.putUnpacked(Family.STATE, key, value);
            database.write(rows);
        }
    }

    /** Stores a row of the state family that belongs to no log. */
    void note(byte[] key, byte[] value) {
        writeRows(rows -> rows.put(Family.STATE, key, value));
    }

    @Override
    public void close() {
        synchronized (lock) {
            writer.close();
        }
    }
}
