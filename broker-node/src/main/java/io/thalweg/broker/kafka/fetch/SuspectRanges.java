package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.stream.Payload;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies ranges that were sent from files and that a Kafka client may have rejected. A normal read does that, and
 * reports damage to the replica, which starts the repair.
 *
 * <p>A partition is suspect, and is copied for all connections, until its ranges have been read or are no longer served
 * here. A damaged leader without a successor therefore stays suspect. Thread-safe.
 */
final class SuspectRanges {
    private static final Logger LOG = LoggerFactory.getLogger(SuspectRanges.class);

    private final PartitionAccess partitions;
    private final Payload.Source memory;
    private final Executor readers;
    private final Executor later;
    private final Map<PartitionId, Integer> rangeCounts = new ConcurrentHashMap<>();

    /** The batches of one partition in one response. */
    record Range(PartitionId partition, long fromOffset, long toOffset, int storedBytes, ReadMode mode) {}

    /**
     * @param readers threads that may wait for the disk
     * @param later runs a task that does not block, after a pause
     */
    SuspectRanges(PartitionAccess partitions, Payload.Source memory, Executor readers, Executor later) {
        this.partitions = partitions;
        this.memory = memory;
        this.readers = readers;
        this.later = later;
    }

    boolean isSuspect(PartitionId partition) {
        return rangeCounts.containsKey(partition);
    }

    /** Does not block. */
    void add(Range range) {
        rangeCounts.merge(range.partition(), 1, Integer::sum);
        verifySoon(range, range.fromOffset());
    }

    private void verifySoon(Range range, long offset) {
        run(readers, () -> verify(range, offset));
    }

    private void verify(Range range, long offset) {
        PartitionId partition = range.partition();
        long from = Math.max(offset, partitions.localStart(partition).orElse(0));
        if (from >= range.toOffset()) {
            remove(range);
            return;
        }
        Outcome<CommittedBatches> outcome;
        try (ReadMemory into = new ReadMemory(memory)) {
            outcome = partitions.read(partition, from, OptionalLong.empty(), range.storedBytes(), into, range.mode());
        } catch (RuntimeException | OutOfMemoryError e) {
            LOG.debug("Cannot verify {} now.", range, e);
            run(later, () -> verifySoon(range, from));
            return;
        }
        if (outcome instanceof Outcome.Found<CommittedBatches> found
                && found.value().nextOffset() > from) {
            verifySoon(range, found.value().nextOffset());
        } else if (outcome instanceof Outcome.Refused<CommittedBatches> refused && needsRetry(refused.refusal())) {
            run(later, () -> verifySoon(range, from));
        } else {
            remove(range);
        }
    }

    private static boolean needsRetry(Refusal refusal) {
        return refusal instanceof Refusal.Loading
                || (refusal instanceof Refusal.ByReplica replica && replica.rejection() instanceof Rejection.Faulted);
    }

    private void remove(Range range) {
        rangeCounts.computeIfPresent(range.partition(), (partition, count) -> count == 1 ? null : count - 1);
    }

    /** Drops the task if the broker is stopping. */
    static void run(Executor executor, Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("A range is not verified, because the broker is stopping.", e);
        }
    }
}
