package io.thalweg.client.internal.runtime.produce;

import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the order of each key while a producer changes to a higher partition count of a topic.
 *
 * <ol>
 *   <li>The topic's queues close, and new records wait in the {@link TopicQueue}.
 *   <li>Each partition sends the batches that it has. If the leader rejects one as misplaced, that batch and all later
 *       ones return to the topic, ahead of the records that wait there.
 *   <li>When no batch that was placed by key is left, all waiting records are placed by the new count.
 * </ol>
 *
 * <p>A partition keeps its sender, and so its sequence: the leader would take a restarted one for duplicates. Confined
 * to the send loop.
 */
final class Repartitioning {
    private final TopicQueue topic;
    private final MemoryBudget budget;
    private final Runnable whenDrained;
    private int draining;

    Repartitioning(TopicQueue topic, MemoryBudget budget, Runnable whenDrained) {
        this.topic = topic;
        this.budget = budget;
        this.whenDrained = whenDrained;
    }

    /** Holds the topic's new records, and drains the senders of all its partitions. */
    void start(List<PartitionSender> senders) {
        draining = senders.size();
        topic.hold(this);
        senders.forEach(sender -> sender.drainFor(this));
    }

    /** Takes the batches of one partition, in order. None of them is stored. */
    void takeBack(List<ProducerBatch> batches) {
        List<TopicQueue.Waiting> entries = new ArrayList<>();
        for (ProducerBatch batch : batches) {
            List<TopicQueue.Waiting> all = batch.entries();
            int expired = batch.count() - batch.unexpired();
            all.subList(0, expired)
                    .forEach(entry -> budget.release(entry.record().maxSize()));
            entries.addAll(all.subList(expired, all.size()));
            batch.dissolve();
        }
        topic.putBack(entries);
    }

    /** One more partition has no batch that was placed by key. */
    void drained() {
        draining--;
        if (isDrained()) {
            whenDrained.run();
        }
    }

    boolean isDrained() {
        return draining == 0;
    }
}
