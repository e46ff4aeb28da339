package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.HeadDraft;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Where everything is written, one write after the other. The lock is there for the reclaiming thread, which moves a
 * batch now and then; the writer finds it free otherwise.
 */
final class SerialWriter implements AutoCloseable {
    private final Object lock = new Object();
    private final Database database;
    private final Heads heads;
    private final DataReader data;

    @GuardedBy("lock")
    private final ChangeWriter writer;

    @GuardedBy("lock")
    private long nextPosition;

    private volatile long sequence;

    SerialWriter(Database database, Heads heads, DataReader data) {
        this.database = database;
        this.heads = heads;
        this.data = data;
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

    /** Every later batch gets this position or a higher one. */
    long nextPosition() {
        synchronized (lock) {
            return nextPosition;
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
            sequence = next;
        }
    }

    /**
     * Stores a live batch again at the newest position, so that the file where it was can go.
     *
     * @return bytes moved; 0 if the batch is no longer there
     * @throws LogDamage if the batch is damaged; it stays where it is
     */
    long move(LogId log, IndexEntry entry) {
        synchronized (lock) {
            LogHead head = heads.head(log);
            if (head == null || entry.nextOffset() <= head.state().logStart() || !isCurrent(log, entry)) {
                return 0;
            }
            RecordBatch batch = data.read(log, head, entry, ByteBuffer.allocate(entry.length()));
            database.write(writer.moved(log, entry, batch, nextPosition, sequence));
            nextPosition++;
            return entry.length();
        }
    }

    /** Ends the open journal file. The first frame of the next one only repeats the counters. */
    void rollJournal() {
        synchronized (lock) {
            byte[] counters = new StateRows.Counters(sequence, nextPosition).value();
            database.writeToNewFile(writer.note(StateRows.countersKey(), counters));
        }
    }

    /** What {@link #noteTime} was given last, 0 if it never was. */
    long notedTime() {
        byte[] row = note(StateRows.timeKey());
        return row == null ? 0 : StateRows.row(row, Long.BYTES).getLong();
    }

    /** What {@link #noteDoubt} was given last. */
    DoubtedClock notedDoubt() {
        byte[] row = note(StateRows.doubtKey());
        return row == null ? DoubtedClock.NONE : StateRows.doubt(row);
    }

    private byte @Nullable [] note(byte[] key) {
        try {
            return database.rocks().get(database.state(), key);
        } catch (RocksDBException e) {
            throw database.fail("reading what is known of the time", e);
        }
    }

    /** Remembers a time that has passed. */
    void noteTime(long millis) {
        note(
                StateRows.timeKey(),
                ByteBuffer.allocate(Long.BYTES).putLong(millis).array());
    }

    /** Remembers a clock that is in doubt. */
    void noteDoubt(DoubtedClock clock) {
        note(StateRows.doubtKey(), StateRows.doubtValue(clock));
    }

    private void note(byte[] key, byte[] value) {
        synchronized (lock) {
            database.write(writer.note(key, value));
        }
    }

    private boolean isCurrent(LogId log, IndexEntry entry) {
        try {
            byte[] key = IndexEntry.key(log, entry.baseOffset());
            byte[] value = database.rocks().get(database.index(), key);
            return value != null && IndexEntry.decode(key, value).equals(entry);
        } catch (RocksDBException e) {
            throw database.fail("reading the index", e);
        }
    }

    @Override
    public void close() {
        synchronized (lock) {
            writer.close();
        }
    }
}
