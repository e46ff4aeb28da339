package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The offsets of the group {@code TOPIC.resolved} record which dead letters of the topic were redelivered or discarded.
 * Without them, those letters would be pending again, so the offsets are removed only with their topic.
 */
public final class ResolvedGroups {
    public static final String SUFFIX = ".resolved";

    private ResolvedGroups() {}

    /** Returns null if the group's offsets in the selected partitions may be deleted. */
    static @Nullable GroupRejection refusalOfDeletion(
            ConsumerGroup group, Predicate<PartitionId> selected, Map<TopicId, TopicShape> catalog) {
        for (PartitionId partition : group.offsets().keySet()) {
            TopicShape topic = catalog.get(partition.topic());
            if (topic != null && selected.test(partition) && group.id().value().equals(topic.name() + SUFFIX)) {
                return new GroupRejection(
                        GroupRejection.Reason.INVALID_REQUEST,
                        "group " + group.id() + " records which dead letters of topic " + topic.name()
                                + " are resolved, and without it they would be redelivered again; it is deleted with"
                                + " that topic",
                        Map.of("group", group.id().value()));
            }
        }
        return null;
    }
}
