package io.thalweg.broker.simulation.share;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.FakePartitionAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.IntFunction;

/** The partitions that one broker leads, or believes that it leads. */
final class LedPartitions extends FakePartitionAccess {
    /** The broker's view of one partition. */
    static final class Leadership {
        final ModelPartition partition;
        final long epoch;
        boolean leased = true;

        /** The high watermark of a new leader lags until the leader is established. */
        long maxHighWatermark;

        Leadership(ModelPartition partition, long epoch) {
            this.partition = partition;
            this.epoch = epoch;
        }

        long highWatermark() {
            return Math.max(partition.log.start(), Math.min(maxHighWatermark, partition.log.end()));
        }
    }

    final Map<PartitionId, Leadership> led = new HashMap<>();

    private final SimClock clock;
    private final Map<PartitionId, List<Runnable>> watchers = new HashMap<>();

    LedPartitions(SimClock clock) {
        this.clock = clock;
    }

    void wake(PartitionId id) {
        watchers.getOrDefault(id, List.of()).forEach(Runnable::run);
    }

    @Override
    public Subscription onCommitted(PartitionId id, Runnable wakeUp) {
        List<Runnable> all = watchers.computeIfAbsent(id, first -> new ArrayList<>());
        all.add(wakeUp);
        return () -> all.remove(wakeUp);
    }

    @Override
    public Outcome<PartitionPositions> positions(PartitionId id) {
        Leadership view = led.get(id);
        if (view == null) {
            return notLeader();
        }
        ModelLog log = view.partition.log;
        boolean established = view.maxHighWatermark == Long.MAX_VALUE;
        return new Outcome.Found<>(new PartitionPositions(
                id,
                true,
                view.epoch,
                log.start(),
                view.highWatermark(),
                log.end(),
                log.end(),
                established,
                view.leased));
    }

    /** Returns only a few batches, as if they were large. */
    @Override
    public Outcome<CommittedBatches> read(
            PartitionId id,
            long offset,
            OptionalLong epoch,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            ReadMode mode) {
        Leadership view = led.get(id);
        if (view == null) {
            return notLeader();
        }
        ModelLog log = view.partition.log;
        long end = view.highWatermark();
        if (offset < log.start()) {
            return new Outcome.Refused<>(new Refusal.OffsetOutOfRange(offset, log.start(), end));
        }
        if (offset > end) {
            return new Outcome.Refused<>(new Refusal.OffsetNotYetAvailable(offset, end));
        }
        List<ByteBuffer> found = new ArrayList<>();
        long next = offset;
        int count = 1 + clock.pick(8);
        for (RecordBatch batch : log.batchesFrom(offset)) {
            if (batch.nextOffset() > end || found.size() == count) {
                break;
            }
            found.add(batch.bytes());
            next = batch.nextOffset();
        }
        return new Outcome.Found<>(new CommittedBatches(found, next, end, log.start(), view.epoch));
    }

    @Override
    public OptionalLong recordsFrom(PartitionId id, long offset) {
        Leadership view = led.get(id);
        if (view == null) {
            return OptionalLong.empty();
        }
        ModelLog log = view.partition.log;
        return OptionalLong.of(
                log.jobsFrom(offset).stream().filter(job -> !log.isRemoved(job)).count());
    }

    private static <T> Outcome<T> notLeader() {
        return new Outcome.Refused<>(new Refusal.ByReplica(new Rejection.NotLeader(null, new LeaderEpoch(0))));
    }
}
