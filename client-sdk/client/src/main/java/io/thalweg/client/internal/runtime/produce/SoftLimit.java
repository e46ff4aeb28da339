package io.thalweg.client.internal.runtime.produce;

import java.util.Collection;
import java.util.List;

/**
 * Sets the soft limit of a producer: the in-flight limit, plus the bytes that must not hold up other records. These
 * belong to unknown topics, to stalled partitions and to partial batches that wait. Confined to the send loop.
 */
final class SoftLimit {
    /** A partition without an acknowledgement for so long, or for twice the usual delay, is stalled. */
    private static final long STALLED_NANOS = 150_000_000;
    /** What a batch that waits anyway may grow to before its records count towards the in-flight limit. */
    private static final int WORTH_BYTES = 16 << 10;

    private final MemoryBudget budget;
    private final InFlightLimit inFlightLimit;
    private final int batchBytes;
    private final Collection<TopicQueue> topics;
    private final Collection<PartitionSender> senders;
    private final Collection<BrokerConnection> connections;
    private long stalledBytes;
    private boolean raised;

    /** The collections are views of the send loop's maps. */
    SoftLimit(
            MemoryBudget budget,
            InFlightLimit inFlightLimit,
            int batchBytes,
            Collection<TopicQueue> topics,
            Collection<PartitionSender> senders,
            Collection<BrokerConnection> connections) {
        this.budget = budget;
        this.inFlightLimit = inFlightLimit;
        this.batchBytes = batchBytes;
        this.topics = topics;
        this.senders = senders;
        this.connections = connections;
    }

    /** Also frees the slots that stalled partial batches take at their brokers. */
    void update(long now, boolean checkPartitions) {
        long stalledSince = now - Math.max(STALLED_NANOS, 2 * inFlightLimit.meanDelayNanos(now));
        if (checkPartitions) {
            stalledBytes = 0;
            for (PartitionSender sender : senders) {
                sender.updateStalled(stalledSince);
                stalledBytes += sender.stalledBytes();
            }
        }
        long uncounted = unknownTopicBytes() + stalledBytes + (inFlightLimit.isProbingRtt(now) ? 0 : fillingBytes());
        long limit = inFlightLimit.limit(now) + uncounted;
        budget.setSoftLimit(limit);
        raised = limit > InFlightLimit.MIN_BYTES;
        for (BrokerConnection connection : List.copyOf(connections)) {
            connection.partialBatches().dropSentBefore(stalledSince);
            connection.partialBatches().resumeWaiting();
        }
    }

    /** Whether the limit is above its minimum, so that a later update may have to lower it. */
    boolean isRaised() {
        return raised;
    }

    private long unknownTopicBytes() {
        return topics.stream().mapToLong(TopicQueue::waitingBytes).sum();
    }

    /** Partial batches that wait for others may fill until they are worth sending. */
    private long fillingBytes() {
        int waiting = connections.stream()
                .mapToInt(connection -> connection.partialBatches().waitingSenders())
                .sum();
        return (long) waiting * Math.min(WORTH_BYTES, batchBytes);
    }
}
