package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.producer.ProducerStore;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.partition.StoredProducerRows;
import io.thalweg.broker.transaction.partition.TransactionTracker;
import io.thalweg.broker.transaction.partition.TransactionView;
import java.util.ArrayList;
import java.util.List;

/** One replica of a partition: a list of batches with one record each, and the production code that follows a log. */
final class ModelReplica {
    private static final LogId LOG = new LogId(1);

    /** By offset. Batches below the log start stay in the list, but nothing reads them. */
    final List<RecordBatch> log = new ArrayList<>();

    private final World world;
    private final BatchSeed seed;
    private MemoryLogStore store;
    private ProducerTable producers;
    private TransactionTracker tracker;
    private int logStart;
    private int highWatermark;
    private int storedHighWatermark;
    private boolean copied;

    ModelReplica(World world, BatchSeed seed) {
        this.world = world;
        this.seed = seed;
        this.store = emptyStore(seed);
        this.producers = producersIn(store);
        this.tracker = new TransactionTracker(store, LOG);
    }

    private static MemoryLogStore emptyStore(BatchSeed seed) {
        var empty = new MemoryLogStore();
        empty.write(new LogChanges().create(LOG, seed));
        return empty;
    }

    /** The cache holds about two rows, so most lookups read the store. */
    private static ProducerTable producersIn(MemoryLogStore store) {
        return new ProducerTable(
                new ProducerStore(new StoredProducerRows(store, LOG), new ProducerCache(700).open()), true);
    }

    ProducerTable producers() {
        return producers;
    }

    TransactionView view() {
        return tracker.view();
    }

    int logStart() {
        return logStart;
    }

    int highWatermark() {
        return highWatermark;
    }

    int lastStableOffset() {
        return (int) Math.max(logStart, view().stableUpTo(highWatermark));
    }

    /** Whether the replica has lost its log, and copied it from a log start, or has moved its own start. */
    boolean lacksBeginning() {
        return copied || logStart > 0;
    }

    void append(RecordBatch batch) {
        log.add(batch);
        track(batch);
    }

    private void track(RecordBatch batch) {
        producers.appended(batch);
        tracker.appended(batch);
    }

    /** Raises the high watermark. As in a broker, only some of its values are stored. */
    void commit(int offset) {
        if (offset > highWatermark) {
            highWatermark = offset;
            producers.committed(offset);
            tracker.committed(offset);
            if (world.clock.chance(0.3)) {
                store();
            }
        }
    }

    private void store() {
        storedHighWatermark = highWatermark;
        LogChanges changes = new LogChanges();
        producers.takeDirtyRows().forEach(row -> StoredProducerRows.write(LOG, row, changes));
        tracker.store(highWatermark, changes);
        store.write(changes);
        tracker.written();
        producers.written();
    }

    /** Retention or a trim on the leader. */
    void shorten(int wanted) {
        moveStart((int) view().stableUpTo(wanted));
    }

    private void moveStart(int offset) {
        if (offset > logStart) {
            logStart = offset;
            store();
            LogChanges changes = new LogChanges();
            tracker.prune(logStart, changes);
            store.write(changes);
        }
    }

    /** Truncates what the leader does not have, copies its log up to an offset, and takes over its positions. */
    void follow(ModelReplica leader, int end) {
        int common = Math.min(log.size(), leader.log.size());
        while (common > 0
                && log.get(common - 1).leaderEpoch()
                        != leader.log.get(common - 1).leaderEpoch()) {
            common--;
        }
        if (common < leader.logStart) {
            copyFromStart(leader);
        } else if (common < log.size()) {
            truncate(common);
        }
        while (log.size() < end) {
            append(leader.log.get(log.size()));
        }
        commit(Math.min(leader.highWatermark, log.size()));
        moveStart(Math.min(leader.logStart, highWatermark));
    }

    private void truncate(int offset) {
        world.reach(Situation.SUFFIX_TRUNCATED);
        log.subList(offset, log.size()).clear();
        producers.truncated(offset);
        tracker.truncated(offset);
    }

    /** Drops everything, and copies the leader's log from its start, with producer rows that are ahead of that. */
    void copyFromStart(ModelReplica leader) {
        copied = true;
        store = emptyStore(seed);
        tracker = new TransactionTracker(store, LOG);
        producers = producersIn(store);
        ProducerRows piece = leader.producers.rows(ProducerRows.FIRST, Integer.MAX_VALUE);
        while (!piece.last()) {
            producers.stage(piece.rows());
            piece = leader.producers.rows(piece.next(), Integer.MAX_VALUE);
        }
        producers.replace(piece.rows());
        logStart = leader.logStart;
        highWatermark = logStart;
        store();
        log.clear();
        log.addAll(leader.log);
        log.subList(logStart, log.size()).forEach(this::track);
    }

    /** Forgets what is only in memory, and recovers from the stored rows and the log above their high watermark. */
    void restart() {
        highWatermark = storedHighWatermark;
        producers = producersIn(store);
        tracker = new TransactionTracker(store, LOG);
        tracker.recover(highWatermark);
        log.subList(highWatermark, log.size()).forEach(this::track);
        if (view().blocking() != null) {
            world.reach(Situation.RESTART_WITH_OPEN_TRANSACTION);
        }
    }
}
