package io.thalweg.broker.kafka.share;

import io.thalweg.broker.kafka.KafkaIds;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.message.ShareAcknowledgeResponseData;
import thalweg.shaded.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import thalweg.shaded.kafka.common.message.ShareFetchResponseData;
import thalweg.shaded.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;

/**
 * Builds the responses to ShareFetch and ShareAcknowledge, with the new leaders of partitions that have moved. Every
 * other error names the leader -1. The field's default is broker 0, to which franz-go would move the partition.
 */
final class ShareResponses {

    private ShareResponses() {}

    /** @param listed partitions that are listed even if there is nothing to report */
    static ShareFetchResponseData ofFetch(
            List<NamedPartition> listed,
            PendingShareFetch.Result fetched,
            Map<NamedPartition, PartitionError> acknowledged,
            ReadablePartitions readable) {
        Set<NamedPartition> partitions =
                new LinkedHashSet<>(fetched.deliveries().keySet());
        partitions.addAll(fetched.errors().keySet());
        partitions.addAll(acknowledged.keySet());
        partitions.addAll(listed);
        var response = new ShareFetchResponseData();
        Map<Uuid, ShareFetchableTopicResponse> topics = new HashMap<>();
        for (NamedPartition partition : partitions) {
            PartitionError error = fetched.errors().getOrDefault(partition, PartitionError.NONE);
            PartitionError ackError = acknowledged.getOrDefault(partition, PartitionError.NONE);
            var data = new ShareFetchResponseData.PartitionData()
                    .setPartitionIndex(partition.index())
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message())
                    .setAcknowledgeErrorCode(ackError.code())
                    .setAcknowledgeErrorMessage(ackError.message())
                    .setRecords(MemoryRecords.EMPTY);
            Delivery delivery = fetched.deliveries().get(partition);
            if (delivery != null) {
                data.setRecords(delivery.buffers()).setAcquiredRecords(delivery.ranges());
            }
            if (!error.isNone() || !ackError.isNone()) {
                boolean moved = hasMoved(error) || hasMoved(ackError);
                nameLeader(response, data, moved ? readable.otherLeader(partition) : null);
            }
            ShareFetchableTopicResponse topic = topics.get(partition.topic());
            if (topic == null) {
                topic = new ShareFetchableTopicResponse().setTopicId(partition.topic());
                response.responses().add(topic);
                topics.put(partition.topic(), topic);
            }
            topic.partitions().add(data);
        }
        return response;
    }

    static ShareAcknowledgeResponseData ofAcknowledge(
            Map<NamedPartition, PartitionError> acknowledged, ReadablePartitions readable) {
        var response = new ShareAcknowledgeResponseData();
        Map<Uuid, ShareAcknowledgeTopicResponse> topics = new HashMap<>();
        acknowledged.forEach((partition, error) -> {
            var data = new ShareAcknowledgeResponseData.PartitionData()
                    .setPartitionIndex(partition.index())
                    .setErrorCode(error.code())
                    .setErrorMessage(error.message());
            if (!error.isNone()) {
                nameLeader(response, data, hasMoved(error) ? readable.otherLeader(partition) : null);
            }
            ShareAcknowledgeTopicResponse topic = topics.get(partition.topic());
            if (topic == null) {
                topic = new ShareAcknowledgeTopicResponse().setTopicId(partition.topic());
                response.responses().add(topic);
                topics.put(partition.topic(), topic);
            }
            topic.partitions().add(data);
        });
        return response;
    }

    private static boolean hasMoved(PartitionError error) {
        return error.error() == Errors.NOT_LEADER_OR_FOLLOWER;
    }

    private static void nameLeader(
            ShareFetchResponseData response,
            ShareFetchResponseData.PartitionData data,
            ReadablePartitions.@Nullable Leader leader) {
        data.currentLeader()
                .setLeaderId(leader == null ? KafkaIds.UNKNOWN : leader.id())
                .setLeaderEpoch(leader == null ? KafkaIds.UNKNOWN : leader.epoch());
        if (leader != null && response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new ShareFetchResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(leader.endpoint().host())
                            .setPort(leader.endpoint().port())
                            .setRack(leader.rack()));
        }
    }

    private static void nameLeader(
            ShareAcknowledgeResponseData response,
            ShareAcknowledgeResponseData.PartitionData data,
            ReadablePartitions.@Nullable Leader leader) {
        data.currentLeader()
                .setLeaderId(leader == null ? KafkaIds.UNKNOWN : leader.id())
                .setLeaderEpoch(leader == null ? KafkaIds.UNKNOWN : leader.epoch());
        if (leader != null && response.nodeEndpoints().find(leader.id()) == null) {
            response.nodeEndpoints()
                    .add(new ShareAcknowledgeResponseData.NodeEndpoint()
                            .setNodeId(leader.id())
                            .setHost(leader.endpoint().host())
                            .setPort(leader.endpoint().port())
                            .setRack(leader.rack()));
        }
    }
}
