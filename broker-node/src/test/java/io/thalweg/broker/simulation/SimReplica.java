package io.thalweg.broker.simulation;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.producer.ProducerCache;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.replication.PartitionReplica;
import io.thalweg.broker.replication.view.ReplicaIdentity;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.broker.runtime.partition.ReplicaLogs;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** A replica of one broker: the production core over that broker's store. */
final class SimReplica {
    /** Holds about two rows, so that lookups read the store, and a transfer of several pieces is staged. */
    private static final long PRODUCER_CACHE_BYTES = 700;

    /** Lets positions and rows wait for the timer, so that a crash leaves a much older high watermark. */
    private static final long LARGE_PRODUCER_CACHE_BYTES = 1 << 20;

    final SimBroker broker;
    final PartitionUid uid;
    final ReplicaLogs logs;
    final BatchSeed seed;
    final PartitionReplica core;
    /** Chain hash by end of each batch that this life appended, and where it began. */
    private TreeMap<Long, Long> chains = new TreeMap<>();
    /** The same for the previous log. */
    private TreeMap<Long, Long> previousChains = new TreeMap<>();

    /** As the core had it after the last call. */
    private long logStart;

    private SimReplica(SimBroker broker, PartitionUid uid, BatchSeed seed, ReplicaLogs.Opened opened) {
        this.broker = broker;
        this.uid = uid;
        this.logs = opened.logs();
        this.seed = seed;
        this.core = opened.replica();
    }

    static SimReplica open(SimBroker broker, Partition partition, List<StoredLog> stored) {
        boolean large = (broker.epoch().value() + partition.uid().value()) % 2 == 0;
        ReplicaLogs.Opened opened = ReplicaLogs.open(
                broker.store(),
                new ReplicaIdentity(seed(partition), broker.id(), broker.epoch()),
                new LogId(partition.uid().value()),
                stored,
                SimPlan.SETTINGS,
                new ProducerCache(large ? LARGE_PRODUCER_CACHE_BYTES : PRODUCER_CACHE_BYTES).open());
        SimReplica replica = new SimReplica(broker, partition.uid(), seed(partition), opened);
        for (StoredLog log : stored) {
            TreeMap<Long, Long> known = log.id().equals(replica.log()) ? replica.chains : replica.previousChains;
            known.clear();
            known.put(log.logEnd(), log.chain());
        }
        if (replica.core.positions().logEnd() == 0) {
            replica.reset(0, 0);
        }
        return replica;
    }

    /** The current log, as of the last write. */
    LogId log() {
        return logs.current();
    }

    /** The log as clients would see it. Everything that the core asked for must be written. */
    LogicalLog logical() {
        ReplicaPositions positions = core.positions();
        logs.tracker().committed(positions.highWatermark());
        return new LogicalLog(broker.store(), log(), logs.tracker().layout(positions.logStart(), false));
    }

    /** The current log and the previous one change places. */
    void exchanged() {
        TreeMap<Long, Long> next = previousChains;
        previousChains = chains;
        chains = next;
    }

    static BatchSeed seed(Partition partition) {
        return new BatchSeed(
                partition.id().topic().value().getMostSignificantBits(),
                partition.id().topic().value().getLeastSignificantBits(),
                partition.id().index());
    }

    long logStart() {
        return logStart;
    }

    /** A call of the core is over, and all that it asked for was looked at. */
    void called() {
        logStart = core.positions().logStart();
    }

    /** Chain hash at the log end, all that was asked for included. */
    long chain() {
        return chains.lastEntry().getValue();
    }

    void appended(long nextOffset, long chainAfter) {
        chains.put(nextOffset, chainAfter);
    }

    /** Chain hash at a batch boundary, even if the log start has passed it in this turn. */
    long chainAt(long offset) {
        Long known = chains.get(offset);
        return known == null ? broker.store().chainAt(log(), offset).orElseThrow() : known;
    }

    void truncated(long fromOffset) {
        long chain = chainAt(fromOffset);
        chains.tailMap(fromOffset, true).clear();
        chains.put(fromOffset, chain);
    }

    void reset(long logStart, long chain) {
        chains.clear();
        chains.put(logStart, chain);
    }

    static List<RecordBatch> batches(LogStore store, LogId log, long from, long end, int maxBytes) {
        List<RecordBatch> found = new ArrayList<>();
        if (from < end) {
            RecordBatches.of(store.read(log, from, end, maxBytes).batches()).forEach(found::add);
        }
        return found;
    }

    @Override
    public String toString() {
        return "replica of " + uid + " on broker " + broker.id();
    }
}
