package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Appends the rows of decisions to a coordinator partition, in order and with acks all. A decision is one batch, unless
 * followers would not take so large a one. Then its pieces go one by one, each when the last is committed, and later
 * decisions wait behind them: a failure leaves a beginning of the rows, never a gap. Used by one thread.
 */
final class RowAppender {
    /** Below the largest message between brokers. */
    static final int MAX_BATCH_BYTES = 15 << 20;

    /** More than a record takes beside its key and value. */
    private static final int RECORD_BYTES = 32;

    private static final int TIMEOUT_MILLIS = 30_000;

    private record Append(List<Row> rows, long nowMillis, boolean mayUseReserve, AppendListener listener) {}

    private final Deque<Append> held = new ArrayDeque<>();
    /** The batches without a response, including those sent before the last {@link #drop}. */
    private final Set<Sent> unanswered = new HashSet<>();

    private final PartitionAccess partitions;
    private final PartitionId partition;
    private final BatchSeed seed;
    /** The piece that is under way and has others behind it. */
    private @Nullable Piece awaited;

    /** The newest batch, while it has no answer. The next is appended only right behind it, never behind a refusal. */
    private @Nullable RecordBatch last;

    RowAppender(PartitionAccess partitions, PartitionId partition) {
        this.partitions = partitions;
        this.partition = partition;
        UUID topic = partition.topic().value();
        this.seed = new BatchSeed(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition.index());
    }

    /**
     * The listener hears of the last piece, or of the first that fails. Then the caller must call {@link #drop}.
     *
     * @param mayUseReserve see {@link AppendRequest#mayUseReserve}
     */
    void append(List<Row> rows, long nowMillis, boolean mayUseReserve, AppendListener listener) {
        held.add(new Append(rows, nowMillis, mayUseReserve, listener));
        sendHeld();
    }

    /** The keys of all rows that are held, or were sent and have no response yet. */
    Set<ByteBuffer> unansweredKeys() {
        Set<ByteBuffer> keys = new TreeSet<>();
        held.forEach(append -> append.rows().forEach(row -> keys.add(ByteBuffer.wrap(row.key()))));
        unanswered.forEach(sent -> sent.rows.forEach(row -> keys.add(ByteBuffer.wrap(row.key()))));
        return keys;
    }

    /** An upper bound of the bytes that a row takes in a batch. */
    static long recordBytes(byte[] key, byte @Nullable [] value) {
        return (long) RECORD_BYTES + key.length + (value == null ? 0 : value.length);
    }

    /** Nothing that is still held will be appended, and its listeners hear nothing. */
    void drop() {
        held.clear();
        awaited = null;
        last = null;
    }

    private void sendHeld() {
        while (awaited == null && !held.isEmpty()) {
            Append next = held.remove();
            List<Row> rows = next.rows();
            int fitting = fitting(rows);
            AppendListener listener = next.listener();
            if (fitting < rows.size()) {
                held.addFirst(new Append(
                        rows.subList(fitting, rows.size()), next.nowMillis(), next.mayUseReserve(), listener));
                awaited = new Piece(listener);
                listener = awaited;
            }
            send(new Append(rows.subList(0, fitting), next.nowMillis(), next.mayUseReserve(), listener));
        }
    }

    /** How many of the rows go into the next batch; at least one. */
    private static int fitting(List<Row> rows) {
        long bytes = 0;
        for (int count = 0; count < rows.size(); count++) {
            bytes += recordBytes(rows.get(count).key(), rows.get(count).value());
            if (bytes > MAX_BATCH_BYTES) {
                return Math.max(1, count);
            }
        }
        return rows.size();
    }

    /** Hears of a batch that is not the last of its decision. */
    private final class Piece implements AppendListener {
        private final AppendListener whole;

        Piece(AppendListener whole) {
            this.whole = whole;
        }

        @Override
        public void appended(Appended outcome) {
            if (equals(awaited)) {
                awaited = null;
                sendHeld();
            }
        }

        @Override
        public void refused(Refusal refusal) {
            whole.refused(refusal);
        }
    }

    /** Lets go of a batch that has its answer. */
    private final class Sent implements AppendListener {
        private final RecordBatch batch;
        private final List<Row> rows;
        private final AppendListener listener;

        Sent(RecordBatch batch, List<Row> rows, AppendListener listener) {
            this.batch = batch;
            this.rows = rows;
            this.listener = listener;
        }

        @Override
        public void appended(Appended outcome) {
            forget();
            listener.appended(outcome);
        }

        @Override
        public void refused(Refusal refusal) {
            forget();
            listener.refused(refusal);
        }

        private void forget() {
            unanswered.remove(this);
            if (batch.equals(last)) {
                last = null;
            }
        }
    }

    private void send(Append append) {
        var builder = new BatchBuilder(seed);
        append.rows().forEach(row -> builder.add(PlainRecord.of(row.key(), row.value(), append.nowMillis())));
        RecordBatch batch = builder.build();
        var request = new AppendRequest(
                partition, batch, Acks.ALL, OptionalLong.empty(), TIMEOUT_MILLIS, last, append.mayUseReserve());
        last = batch;
        var sent = new Sent(batch, append.rows(), append.listener());
        unanswered.add(sent);
        partitions.append(request, sent);
    }
}
