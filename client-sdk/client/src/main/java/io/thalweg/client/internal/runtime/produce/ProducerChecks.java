package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.internal.runtime.cluster.Alarm;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.Loop;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides when a producer updates its soft limit and expires records.
 *
 * <ul>
 *   <li>A producer without records is not checked.
 *   <li>A producer with few records has an alarm for the earliest time at which the oldest could fail. Usually that
 *       record is gone by then, and the timer only sets the next alarm, without waking the send loop.
 *   <li>A producer is checked every 100 ms while a record is older than that or cannot be sent, while its memory is
 *       near the soft limit, and until a raised soft limit is back at its minimum.
 * </ul>
 */
final class ProducerChecks {
    private static final long INTERVAL_NANOS = 100_000_000;
    private static final long NEAR_LIMIT_BYTES = InFlightLimit.MIN_BYTES / 2;
    /** A producer with more partitions checks them less often, which bounds the average cost of a check. */
    private static final int PARTITIONS_PER_CHECK = 4_096;

    private final Clocks clocks;
    private final MemoryBudget budget;
    private final SoftLimit softLimit;
    private final long minFailureAgeNanos;
    private final Collection<TopicQueue> topics;
    private final Collection<PartitionSender> senders;
    private final Consumer<TopicQueue> expireWaiting;
    private final Alarm alarm;
    /** Whether a full check follows within the interval. */
    private volatile boolean hurried;

    private long checks;

    /**
     * The collections are views of the send loop's maps.
     *
     * @param minFailureAgeNanos no younger record fails because of its age
     * @param expireWaiting expires the records of a topic that is not known
     */
    ProducerChecks(
            ClientCore core,
            Loop loop,
            MemoryBudget budget,
            SoftLimit softLimit,
            long minFailureAgeNanos,
            Collection<TopicQueue> topics,
            Collection<PartitionSender> senders,
            Consumer<TopicQueue> expireWaiting) {
        this.clocks = core.clocks();
        this.budget = budget;
        this.softLimit = softLimit;
        this.minFailureAgeNanos = minFailureAgeNanos;
        this.topics = topics;
        this.senders = senders;
        this.expireWaiting = expireWaiting;
        this.alarm = core.alarm(loop.inlineIf(this::isNothingDue, this::schedule, this::check));
    }

    /** Any thread calls this after it has queued a record. */
    void recordQueued() {
        if (hurried) {
            return;
        }
        if (budget.used() > NEAR_LIMIT_BYTES) {
            hurry();
        } else if (!alarm.isSet()) {
            alarm.setWithin(Math.max(INTERVAL_NANOS, minFailureAgeNanos));
        }
    }

    /** Requests a check within the interval. Any thread may call it. */
    void hurry() {
        if (!hurried) {
            hurried = true;
            alarm.setWithin(INTERVAL_NANOS);
        }
    }

    private boolean isNothingDue() {
        return !hurried && (budget.used() == 0 || nanosUntilDue() > 0);
    }

    private void check() {
        hurried = false;
        boolean checkPartitions = checks++ % (1 + senders.size() / PARTITIONS_PER_CHECK) == 0;
        try {
            softLimit.update(clocks.nowNanos(), checkPartitions);
            topics.forEach(expireWaiting);
            if (checkPartitions) {
                List.copyOf(senders).forEach(PartitionSender::expire);
            }
        } finally {
            schedule();
        }
    }

    private void schedule() {
        if (softLimit.isRaised()) {
            hurry();
        } else if (budget.used() > 0 && !hurried) {
            alarm.setWithin(Math.max(INTERVAL_NANOS, nanosUntilDue()));
        }
    }

    private long nanosUntilDue() {
        if (budget.used() > NEAR_LIMIT_BYTES
                || senders.size() >= PARTITIONS_PER_CHECK
                || topics.stream().anyMatch(topic -> topic.waitingBytes() > 0)) {
            return 0;
        }
        long now = clocks.nowNanos();
        long oldestAgeNanos = 0;
        for (PartitionSender sender : senders) {
            oldestAgeNanos = Math.max(oldestAgeNanos, sender.oldestAgeNanos(now));
        }
        return minFailureAgeNanos - oldestAgeNanos;
    }
}
