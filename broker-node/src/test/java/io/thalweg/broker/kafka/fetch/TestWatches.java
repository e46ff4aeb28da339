package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchPartition;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchTopic;

/** The watches of one topic's partitions, which a test fires. */
final class TestWatches implements BiFunction<PartitionId, Runnable, Subscription> {
    private final Map<PartitionId, Runnable> open = new HashMap<>();
    private int subscriptions;

    static PartitionId id(int index) {
        return new PartitionId(new TopicId(new UUID(1, 2)), index);
    }

    static FetchRequestData request(String topic, int... partitions) {
        List<FetchPartition> wanted = IntStream.of(partitions)
                .mapToObj(index -> new FetchPartition().setPartition(index))
                .toList();
        return new FetchRequestData()
                .setTopics(List.of(new FetchTopic().setTopic(topic).setPartitions(wanted)));
    }

    @Override
    public Subscription apply(PartitionId partition, Runnable wakeUp) {
        subscriptions++;
        open.put(partition, wakeUp);
        return () -> open.remove(partition);
    }

    void fire(int index) {
        Objects.requireNonNull(open.get(id(index))).run();
    }

    int open() {
        return open.size();
    }

    /** How many watches were ever registered. */
    int subscriptions() {
        return subscriptions;
    }
}
