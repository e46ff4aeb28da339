package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.producer.ProducerStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.replication.PartitionReplica;
import io.thalweg.broker.replication.ReplicationSettings;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.view.LogCondition;
import io.thalweg.broker.replication.view.RecoveredLog;
import io.thalweg.broker.replication.view.ReplicaIdentity;
import io.thalweg.broker.transaction.partition.TransactionTracker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The logs of one replica in the store: the current log and, while a compacted partition is copied again, the previous
 * one. They have the partition's two {@linkplain LogId#twin log ids}, in either order, so no batch is moved when they
 * change places. A row marks the previous log. Only for the partition's loop.
 */
public final class ReplicaLogs {
    private static final byte[] INCOMPLETE = {1};
    private static final byte[] PREVIOUS = {2};
    private static final byte[] ADOPTED_EPOCH = {3};
    private static final byte[] MARK = {1};

    private final LogStore store;
    private final BatchSeed seed;
    private final ProducerCache.Account producers;
    private LogId current;
    private Trackers trackers;
    private @Nullable Trackers previousTrackers;

    private record Trackers(LayoutTracker layout, TransactionTracker transactions) {}

    /** A replica's core with its logs. */
    public record Opened(PartitionReplica replica, ReplicaLogs logs) {}

    private ReplicaLogs(
            LogStore store, BatchSeed seed, LogId current, RecoveredLog recovered, ProducerCache.Account producers) {
        this.store = store;
        this.producers = producers;
        this.seed = seed;
        this.current = current;
        this.trackers = trackersOf(current, recovered);
    }

    /**
     * Opens a replica. Reads from the disk.
     *
     * @param first the id of a new log, which the caller creates if nothing is stored
     * @param stored the logs of the partition that the store recovered: none, one or two
     */
    public static Opened open(
            LogStore store,
            ReplicaIdentity identity,
            LogId first,
            List<StoredLog> stored,
            ReplicationSettings settings,
            ProducerCache.Account producers) {
        StoredLog found = current(store, stored);
        LogId id = found == null ? first : found.id();
        RecoveredLog recovered = found == null ? RecoveredLog.empty() : RecoveredLogReader.of(store, found);
        ReplicaLogs logs = new ReplicaLogs(store, identity.seed(), id, recovered, producers);
        RecoveredLog previous = null;
        for (StoredLog log : stored) {
            if (!log.id().equals(id)) {
                previous = RecoveredLogReader.ofPrevious(store, log);
                logs.previousTrackers = logs.trackersOf(log.id(), previous);
            }
        }
        PartitionReplica.Logs both = new PartitionReplica.Logs(
                recovered,
                offset -> store.chainAt(id, offset),
                previous,
                offset -> store.chainAt(id.twin(), offset),
                new ProducerStore(new StoredProducerRows(store, id), producers),
                new ProducerStore(new StoredProducerRows(store, id.twin()), producers));
        return new Opened(new PartitionReplica(identity, both, settings), logs);
    }

    /** The current one among the stored logs of a partition; null if there is none. */
    public static @Nullable StoredLog current(LogStore store, List<StoredLog> stored) {
        if (stored.isEmpty()) {
            return null;
        }
        boolean firstIsPrevious =
                stored.size() > 1 && store.value(stored.get(0).id(), LayoutTracker.STORE_TABLE, PREVIOUS) != null;
        return stored.get(firstIsPrevious ? 1 : 0);
    }

    static boolean isIncomplete(LogStore store, LogId log) {
        return store.value(log, LayoutTracker.STORE_TABLE, INCOMPLETE) != null;
    }

    /** The leader epoch that a stored log has adopted, 0 for none. */
    public static long adoptedEpoch(LogStore store, LogId log) {
        byte[] value = store.value(log, LayoutTracker.STORE_TABLE, ADOPTED_EPOCH);
        return value == null ? 0 : ByteBuffer.wrap(value).getLong();
    }

    private Trackers trackersOf(LogId log, RecoveredLog recovered) {
        Trackers made = new Trackers(new LayoutTracker(store, log), new TransactionTracker(store, log));
        if (recovered.logEnd() > 0) {
            made.layout().recover(recovered.logStart(), recovered.highWatermark(), recovered.epochs());
            recovered.tail().forEach(made.layout()::appended);
        }
        if (recovered.condition() != LogCondition.UNREADABLE) {
            made.transactions().recover(recovered.highWatermark());
            recovered.tail().forEach(made.transactions()::appended);
        }
        return made;
    }

    /** The id of the log that the replica appends to and serves. */
    public LogId current() {
        return current;
    }

    /** The tracker of the current log. */
    public LayoutTracker tracker() {
        return trackers.layout();
    }

    /** The transactions of the current log. */
    public TransactionTracker transactions() {
        return trackers.transactions();
    }

    /** Releases the heap budget of a replica that has stopped. */
    void release() {
        producers.close();
    }

    /** The ids of the logs that exist. */
    public List<LogId> all() {
        return previousTrackers == null ? List.of(current) : List.of(current, current.twin());
    }

    /** Adds the adopted epoch of the current log to a write. */
    public void storeAdoptedEpoch(long epoch, LogChanges changes) {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(epoch).array();
        changes.put(current, LayoutTracker.STORE_TABLE, ADOPTED_EPOCH, value);
    }

    /** Adds a step to a write. */
    public void apply(ReplicaAction.ChangeLogs.Step step, LogChanges changes) {
        switch (step) {
            case SET_ASIDE -> {
                changes.create(current.twin(), seed);
                LogId twin = current.twin();
                exchangeFor(new Trackers(new LayoutTracker(store, twin), new TransactionTracker(store, twin)), changes);
            }
            case RESTORE -> {
                changes.remove(current.twin(), LayoutTracker.STORE_TABLE, PREVIOUS);
                exchangeFor(Objects.requireNonNull(previousTrackers), changes);
            }
            case DELETE_PREVIOUS -> {
                changes.delete(current.twin());
                previousTrackers = null;
            }
            case MARK_INCOMPLETE -> changes.put(current, LayoutTracker.STORE_TABLE, INCOMPLETE, MARK);
            case MARK_COMPLETE -> changes.remove(current, LayoutTracker.STORE_TABLE, INCOMPLETE);
        }
    }

    private void exchangeFor(Trackers next, LogChanges changes) {
        changes.put(current, LayoutTracker.STORE_TABLE, PREVIOUS, MARK);
        previousTrackers = trackers;
        trackers = next;
        current = current.twin();
    }
}
