package io.thalweg.broker.coordinator;

import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a group needs to know of a topic that clients may subscribe to (internal topics are left out by the caller).
 *
 * @param uids of the partitions, which the cluster issues in ascending order; empty if unknown
 * @param restored whether it has returned from the trash, so that it is not new to a catalog that lacks it
 * @param growth without splits if the topic waives the order of its keys
 */
public record TopicShape(
        TopicId id, String name, int partitions, List<PartitionUid> uids, boolean restored, TopicGrowth growth) {
    public TopicShape {
        Objects.requireNonNull(id);
        Objects.requireNonNull(name);
    }

    public TopicShape(TopicId id, String name, int partitions, List<PartitionUid> uids, boolean restored) {
        this(id, name, partitions, uids, restored, TopicGrowth.NONE);
    }

    public TopicShape(TopicId id, String name, int partitions, List<PartitionUid> uids) {
        this(id, name, partitions, uids, false);
    }

    public TopicShape(TopicId id, String name, int partitions) {
        this(id, name, partitions, List.of());
    }

    public static TopicShape of(Topic topic) {
        return new TopicShape(
                topic.id(),
                topic.name(),
                topic.partitions().size(),
                topic.partitions(),
                topic.history().restoredIndex() > 0,
                topic.config().keyOrder() ? topic.growth() : TopicGrowth.NONE);
    }

    /** Whether a {@link SplitGate} may hold some of its partitions. */
    public boolean hasSplits() {
        return !growth.splits().isEmpty();
    }

    /** Whether the partition is a child that cannot have a record yet. */
    public boolean isUnopened(int partition) {
        Split origin = growth.originOf(partition);
        return origin != null && !origin.copied() && growth.isClosed(partition);
    }

    /** How many partitions the topic had before this uid was issued. */
    public int partitionsBefore(int uid) {
        int later = 0;
        while (later < uids.size() && uids.get(uids.size() - 1 - later).value() >= uid) {
            later++;
        }
        return partitions - later;
    }

    /** The uid of the newest partition; 0 if unknown. */
    public int lastUid() {
        return uids.isEmpty() ? 0 : uids.get(uids.size() - 1).value();
    }

    /** The topic's partitions in order. */
    public Stream<PartitionId> partitionIds() {
        return IntStream.range(0, partitions).mapToObj(index -> new PartitionId(id, index));
    }
}
