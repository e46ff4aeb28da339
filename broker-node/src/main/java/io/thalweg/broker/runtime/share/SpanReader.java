package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** Reads the log of a partition in one leader epoch. Runs on reader threads. */
final class SpanReader {
    private final PartitionAccess partitions;
    private final PartitionId partition;
    private final long leaderEpoch;
    private volatile String problem = "";

    SpanReader(PartitionAccess partitions, PartitionId partition, long leaderEpoch) {
        this.partitions = partitions;
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
    }

    /** Empty unless the last read found nothing because of object storage. */
    String problem() {
        return problem;
    }

    /** Empty if the offset cannot be read yet, or if the log start has passed it. */
    Optional<Span> read(long offset, int maxBytes, ReadMode mode, Predicate<RecordBatch> unpack) {
        Outcome<CommittedBatches> outcome = LoadPending.check(
                partitions.read(partition, offset, OptionalLong.empty(), maxBytes, ByteBuffer::allocate, mode));
        if (outcome instanceof Outcome.Refused<CommittedBatches> refused
                && refused.refusal() instanceof Refusal.ByTier tier) {
            problem = tier.message();
            return Optional.empty();
        }
        problem = "";
        if (outcome instanceof Outcome.Refused<CommittedBatches> refused
                && (refused.refusal() instanceof Refusal.OffsetOutOfRange
                        || refused.refusal() instanceof Refusal.OffsetNotYetAvailable)) {
            return Optional.empty();
        }
        CommittedBatches read = outcome.orElseThrow(Refusals::of);
        return read.nextOffset() <= offset || read.leaderEpoch() != leaderEpoch
                ? Optional.empty()
                : Optional.of(SpanBuilder.build(offset, read, unpack));
    }
}
