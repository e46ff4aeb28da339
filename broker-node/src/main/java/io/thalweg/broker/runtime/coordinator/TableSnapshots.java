package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log of a coordinator partition bounded, on its leader. When the log is more than twice as large as the
 * table, a snapshot begins at the applied offset: the rows are appended again, one chunk at a time between the
 * decisions. Once every row has a committed record at or after that offset, the log start moves there.
 *
 * <p>A chunk changes no row, so it does not matter whether it is committed. Progress is measured only by the records
 * that {@link CommittedRows} has applied, and nothing has to be undone after a failure. Used by one thread.
 */
final class TableSnapshots {
    /** How much larger than twice the table the log may be. */
    static final long SLACK_BYTES = 64 << 10;

    /** Minimum time between the end of a snapshot and the next one, and before a refused chunk is sent again. */
    static final long PAUSE_MILLIS = 10_000;

    /** A chunk ends with the row that reaches this size. It delays the decisions behind it only briefly. */
    static final int CHUNK_BYTES = 256 << 10;

    /** Up to this table size, the snapshots of all 64 partitions take at most half of a full disk's reserve. */
    private static final long MAX_BYTES_IN_RESERVE = 1 << 20;

    private final PartitionId partition;
    private final PartitionAccess partitions;
    private final CommittedRows rows;
    private final RowAppender appender;
    private final LongSupplier clockMillis;
    private final Consumer<Refusal> onRefused;
    private long pausedUntilMillis = Long.MIN_VALUE;
    /** The chunk that has no response yet. */
    private @Nullable Chunk inFlight;

    /** @param onRefused is told that a chunk was refused */
    TableSnapshots(
            PartitionId partition,
            PartitionAccess partitions,
            CommittedRows rows,
            RowAppender appender,
            LongSupplier clockMillis,
            Consumer<Refusal> onRefused) {
        this.partition = partition;
        this.partitions = partitions;
        this.rows = rows;
        this.appender = appender;
        this.clockMillis = clockMillis;
        this.onRefused = onRefused;
    }

    /** Begins a snapshot that is due, or moves the log start to a complete one. Only on the leader. */
    void check() {
        if (rows.snapshot() == null && !paused() && isDue()) {
            rows.beginSnapshot();
        }
        Snapshot snapshot = rows.snapshot();
        if (snapshot == null || !snapshot.isComplete()) {
            return;
        }
        if (partitions.positions(partition) instanceof Outcome.Found<PartitionPositions> hosted
                && hosted.value().logStart() < snapshot.startOffset()) {
            // The request may be dropped under load, so it is repeated until the positions show it.
            partitions.startLog(partition, snapshot.startOffset());
        } else {
            rows.endSnapshot();
            pause();
        }
    }

    private boolean isDue() {
        return partitions.sizeBytes(partition).orElse(0) > 2 * rows.sizeBytes() + SLACK_BYTES;
    }

    /**
     * Appends the next chunk, if there is one. Only while no append is in doubt. Rows that an uncommitted decision
     * changes are left out: their committed value, appended behind that decision, would undo it.
     */
    void appendChunk() {
        Snapshot snapshot = rows.snapshot();
        if (snapshot == null || snapshot.isComplete() || inFlight != null || paused()) {
            return;
        }
        if (partitions.disk().nearlyFull()
                && (!mayUseReserve() || partitions.disk().tooFullToFollow())) {
            // A refused chunk would take the decisions behind it along.
            pause();
            return;
        }
        List<Row> chunk = snapshot.nextRows(appender.unansweredKeys(), CHUNK_BYTES);
        if (!chunk.isEmpty()) {
            inFlight = new Chunk();
            appender.append(chunk, clockMillis.getAsLong(), mayUseReserve(), inFlight);
        }
    }

    /** Whether a snapshot can advance, or is about to end. */
    boolean isActive() {
        return rows.snapshot() != null && !paused();
    }

    /** Whether appends that advance the snapshot may be written to a nearly full disk, since it frees space. */
    private boolean mayUseReserve() {
        return rows.sizeBytes() <= MAX_BYTES_IN_RESERVE;
    }

    /** The appender dropped what it held, so the chunk in flight may never get a response. */
    void onAppendsDropped() {
        inFlight = null;
    }

    private boolean paused() {
        return clockMillis.getAsLong() < pausedUntilMillis;
    }

    private void pause() {
        pausedUntilMillis = clockMillis.getAsLong() + PAUSE_MILLIS;
    }

    private final class Chunk implements AppendListener {
        @Override
        public void appended(Appended outcome) {
            if (equals(inFlight)) {
                inFlight = null;
            }
        }

        @Override
        public void refused(Refusal refusal) {
            pause();
            if (equals(inFlight)) {
                inFlight = null;
                onRefused.accept(refusal);
            }
        }
    }
}
