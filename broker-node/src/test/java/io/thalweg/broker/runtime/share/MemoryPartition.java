package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.FakePartitionAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.ReplicaReport;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** One log in memory, which stands for every partition. */
final class MemoryPartition extends FakePartitionAccess {
    static final BatchSeed SEED = new BatchSeed(1, 2, 0);

    /** By last offset. */
    private final TreeMap<Long, RecordBatch> batches = new TreeMap<>();

    final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    final Set<Long> abortedBatches = new HashSet<>();
    long logStart;
    long logEnd;
    long cleanedEnd;
    long leaderEpoch = 1;
    long uncommitted;
    long openTransactionAt = -1;
    boolean leading = true;
    boolean leased = true;
    LeaseState withoutLease = LeaseState.NONE;
    boolean established = true;
    boolean deleted;
    int reads;

    @Nullable
    Refusal readRefusal;

    synchronized RecordBatch add(RecordBatch batch, long appendMillis) {
        batch.stamp(logEnd, leaderEpoch, appendMillis);
        put(batch);
        logEnd = batch.nextOffset();
        wake();
        return batch;
    }

    /** Adds or replaces the batch with this last offset. */
    void put(RecordBatch stamped) {
        batches.put(stamped.lastOffset(), stamped);
    }

    void remove(RecordBatch batch) {
        batches.remove(batch.lastOffset());
    }

    void truncate(long end) {
        batches.tailMap(end).clear();
        logEnd = end;
    }

    void wake() {
        watchers.forEach(Runnable::run);
    }

    private long highWatermark() {
        return logEnd - uncommitted;
    }

    @Override
    public synchronized Outcome<CommittedBatches> read(
            PartitionId partition,
            long offset,
            OptionalLong epoch,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            ReadMode mode) {
        reads++;
        if (readRefusal != null) {
            return new Outcome.Refused<>(readRefusal);
        }
        if (!leading) {
            return new Outcome.Refused<>(
                    new Refusal.ByReplica(new Rejection.NotLeader(null, new LeaderEpoch(leaderEpoch))));
        }
        if (offset < logStart) {
            return new Outcome.Refused<>(new Refusal.OffsetOutOfRange(offset, logStart, highWatermark()));
        }
        if (offset > highWatermark()) {
            return new Outcome.Refused<>(new Refusal.OffsetNotYetAvailable(offset, highWatermark()));
        }
        long end = mode.committed() && openTransactionAt >= 0 ? openTransactionAt : highWatermark();
        List<ByteBuffer> found = new ArrayList<>();
        long next = offset;
        long bytes = 0;
        for (RecordBatch batch : batches.tailMap(offset).values()) {
            bytes += batch.length();
            if (batch.baseOffset() >= end || (bytes > maxBytes && !found.isEmpty())) {
                break;
            }
            boolean hidden = mode.committed() && abortedBatches.contains(batch.baseOffset());
            found.add(
                    (hidden ? CopiedBatches.abortedGap(batch.baseOffset(), batch.nextOffset(), SEED) : batch).bytes());
            next = batch.nextOffset();
        }
        return new Outcome.Found<>(new CommittedBatches(found, next, highWatermark(), logStart, leaderEpoch));
    }

    @Override
    public synchronized Outcome<Long> offsetForTime(PartitionId partition, long timeMillis) {
        return new Outcome.Found<>(batches.values().stream()
                .filter(batch -> batch.maxCreateTimeMillis() >= timeMillis)
                .map(RecordBatch::baseOffset)
                .findFirst()
                .orElse(highWatermark()));
    }

    @Override
    public synchronized OptionalLong recordsFrom(PartitionId partition, long offset) {
        return OptionalLong.of(batches.tailMap(offset).values().stream()
                .filter(batch -> !batch.isControl() && !abortedBatches.contains(batch.baseOffset()))
                .mapToLong(batch -> Math.min(batch.recordCount(), batch.nextOffset() - offset))
                .sum());
    }

    @Override
    public Subscription onCommitted(PartitionId partition, Runnable wakeUp) {
        watchers.add(wakeUp);
        return () -> watchers.remove(wakeUp);
    }

    @Override
    public long cleanedEnd(PartitionId partition) {
        return cleanedEnd;
    }

    @Override
    public LeaseState lease() {
        return leased ? LeaseState.HELD : withoutLease;
    }

    @Override
    public synchronized Outcome<PartitionPositions> positions(PartitionId partition) {
        if (deleted) {
            return new Outcome.Refused<>(new Refusal.UnknownPartition(partition));
        }
        OpenTransaction open = openTransactionAt < 0 ? null : new OpenTransaction(1, 0, 1, openTransactionAt, 1, 0);
        return new Outcome.Found<>(new PartitionPositions(
                partition,
                leading,
                leaderEpoch,
                logStart,
                highWatermark(),
                logEnd,
                logEnd,
                established,
                leased,
                highWatermark(),
                logStart,
                open));
    }

    @Override
    public void append(AppendRequest request, AppendListener listener) {
        listener.refused(new Refusal.NotReady());
    }

    @Override
    public @Nullable ReplicaReport replica(PartitionUid partition) {
        return null;
    }
}
