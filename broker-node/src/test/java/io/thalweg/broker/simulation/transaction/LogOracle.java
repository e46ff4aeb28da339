package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.transaction.partition.TransactionFilter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The committed log of one partition, interpreted without the tracker: the first marker of a transaction decides its
 * batches. Checks T3, T4, T5 and T7 against it.
 */
final class LogOracle {
    record Key(long producerId, long number) {}

    /** A committed batch. */
    static final class Entry {
        /** Null for a marker and for a plain batch. */
        final @Nullable Key key;
        /** Unique for each record of a client; 0 for a marker. */
        final long recordId;

        /** When the marker was committed, so that another application could read the record. */
        long markedMillis = Long.MAX_VALUE;

        private int markerOffset = Integer.MAX_VALUE;
        private boolean aborted;

        private Entry(@Nullable Key key, long recordId) {
            this.key = key;
            this.recordId = recordId;
        }

        boolean isAborted() {
            return aborted;
        }
    }

    private final World world;
    private final int partition;
    private final BatchSeed seed;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<Key, List<Entry>> open = new HashMap<>();
    private final Set<Key> ended = new HashSet<>();
    private int toldStableOffset;

    LogOracle(World world, int partition, BatchSeed seed) {
        this.world = world;
        this.partition = partition;
        this.seed = seed;
    }

    List<Entry> entries() {
        return entries;
    }

    boolean hasOpen() {
        return !open.isEmpty();
    }

    void committed(List<RecordBatch> log, int end) {
        while (entries.size() < end) {
            RecordBatch batch = log.get(entries.size());
            if (batch.isControl()) {
                add(ControlRecords.asTransactionMarker(batch).orElseThrow());
            } else if (batch.isTransactional()) {
                add(new Key(batch.producerId(), batch.transactionNumber()), batch.maxCreateTimeMillis());
            } else {
                entries.add(new Entry(null, batch.maxCreateTimeMillis()));
            }
        }
    }

    private void add(Key key, long recordId) {
        world.clock.note("partition %d: %d has record %d of %s", partition, entries.size(), recordId, key);
        if (ended.contains(key)) {
            throw violation("T3", "offset " + entries.size() + " follows the marker of " + key);
        }
        if (open.containsKey(new Key(key.producerId(), key.number() - 1))) {
            world.reach(Situation.TWO_OPEN_OF_ONE_PRODUCER);
        }
        Entry entry = new Entry(key, recordId);
        entries.add(entry);
        open.computeIfAbsent(key, first -> new ArrayList<>()).add(entry);
    }

    private void add(TransactionMarker marker) {
        world.clock.note("partition %d: %d has %s", partition, entries.size(), marker);
        Key key = new Key(marker.producerId(), marker.number());
        for (Entry entry : open.getOrDefault(key, List.of())) {
            entry.markerOffset = entries.size();
            entry.markedMillis = world.clock.now();
            entry.aborted = !marker.committed();
        }
        if (open.remove(key) != null && ended.contains(new Key(key.producerId(), key.number() + 1))) {
            world.reach(Situation.MARKERS_OUT_OF_ORDER);
        }
        ended.add(key);
        entries.add(new Entry(null, 0));
    }

    /** An established leader tells clients this last stable offset. */
    void told(int lastStableOffset) {
        if (lastStableOffset < toldStableOffset) {
            throw violation("T5", "the last stable offset went from " + toldStableOffset + " to " + lastStableOffset);
        }
        toldStableOffset = lastStableOffset;
    }

    /** A leader has moved its log start. */
    void started(int logStart) {
        if (firstOpen(0, entries.size()) < logStart) {
            throw violation("T5", "the log start " + logStart + " has passed an open transaction");
        }
    }

    /** A replica has copied the log from this offset on. */
    void copied(int logStart) {
        for (Entry entry : entries.subList(0, logStart)) {
            if (entry.key != null && entry.markerOffset >= logStart) {
                world.reach(Situation.COPY_STARTS_INSIDE_TRANSACTION);
            }
        }
    }

    /** The first batch of a range whose transaction has no marker in the range, or else the end. */
    private int firstOpen(int from, int end) {
        for (int offset = from; offset < end; offset++) {
            Entry entry = entries.get(offset);
            if (entry.key != null && entry.markerOffset >= end) {
                return offset;
            }
        }
        return end;
    }

    /** A replica may or may not know of a transaction whose batches are below its log start. */
    void checkStableOffset(ModelReplica replica) {
        int end = replica.highWatermark();
        int actual = replica.lastStableOffset();
        int highest = firstOpen(replica.logStart(), end);
        if (actual > highest || (actual < highest && actual < firstOpen(0, end))) {
            throw violation("T5", "last stable offset " + actual + " instead of " + highest + " below " + end);
        }
    }

    /** Reads a range below the replica's last stable offset through the filter. */
    void checkRead(ModelReplica replica, int from, int end) {
        List<RecordBatch> stored = replica.log.subList(from, end);
        ByteBuffer filtered = new TransactionFilter(replica.view(), seed, true, true)
                .apply(stored.stream().map(RecordBatch::bytes).toList());
        String invariant = replica.lacksBeginning() ? "T7" : "T4";
        int offset = from;
        for (RecordBatch batch : filtered == null ? stored : RecordBatches.of(filtered)) {
            Entry entry = entries.get(offset);
            long expected = entry.aborted ? 0 : entry.recordId;
            long actual = batch.isControl() ? 0 : batch.maxCreateTimeMillis();
            if (batch.baseOffset() != offset || actual != expected) {
                throw violation(invariant, "offset " + offset + " shows record " + actual + " instead of " + expected);
            }
            if (batch.isTransactional() || !batch.crcMatches(seed)) {
                throw violation(invariant, "offset " + offset + " is not a valid plain batch");
            }
            if (entry.aborted) {
                world.reach(Situation.ABORTED_BATCH_HIDDEN);
            }
            offset++;
        }
        if (offset != end) {
            throw violation(invariant, "a read up to " + end + " ends at " + offset);
        }
    }

    private Violation violation(String invariant, String message) {
        return new Violation(invariant, "partition " + partition + ": " + message);
    }
}
