package io.thalweg.broker.kafka.group;

import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import thalweg.shaded.kafka.common.Uuid;

/** Partitions of one topic that exists, and that the caller may describe. */
public record VisibleTopic(Uuid id, String name, List<Integer> partitions) {

    public static List<VisibleTopic> of(Collection<PartitionId> partitions, Caller caller, ClusterImage image) {
        List<VisibleTopic> visible = new ArrayList<>();
        byTopic(partitions).forEach((id, indexes) -> {
            Topic topic = image.topic(id);
            if (topic != null && caller.sees(id)) {
                visible.add(new VisibleTopic(KafkaIds.uuid(id), topic.name(), indexes));
            }
        });
        return visible;
    }

    static Map<TopicId, List<Integer>> byTopic(Collection<PartitionId> partitions) {
        return partitions.stream()
                .collect(Collectors.groupingBy(
                        PartitionId::topic,
                        LinkedHashMap::new,
                        Collectors.mapping(PartitionId::index, Collectors.toList())));
    }
}
