package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.fetch.SessionPartition.TopicKey;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FetchResponseData;
import thalweg.shaded.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import thalweg.shaded.kafka.common.message.FetchResponseData.NodeEndpoint;
import thalweg.shaded.kafka.common.message.FetchResponseData.PartitionData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Assembles the response to a Fetch. Consecutive partitions of a topic share one entry. For one thread at a time. */
final class FetchResponse {
    private static final int FIRST_VERSION_WITH_LEADER = 16;

    private final FetchResponseData data;
    private final short version;
    private final String listener;
    private @Nullable TopicKey lastTopic;
    private List<PartitionData> lastPartitions = new ArrayList<>();

    FetchResponse(int sessionId, short version, String listener) {
        this.data = new FetchResponseData().setSessionId(sessionId);
        this.version = version;
        this.listener = listener;
    }

    void add(TopicKey topic, PartitionData partition) {
        if (!topic.equals(lastTopic)) {
            var entry = new FetchableTopicResponse().setTopic(topic.name()).setTopicId(topic.id());
            data.responses().add(entry);
            lastTopic = topic;
            lastPartitions = entry.partitions();
        }
        lastPartitions.add(partition);
    }

    /**
     * Tells a client that asked the wrong broker where the leader is.
     *
     * @param redirected whether a leader may have sent the client here. After an error, librdkafka 2.0 stays with a
     *     follower for five minutes, unless the response names another preferred replica
     */
    void nameLeader(PartitionFetch fetch, ClusterImage image, BrokerId self, boolean redirected) {
        PartitionData response = fetch.answer();
        Errors error = Errors.forCode(response.errorCode());
        boolean moved = error == Errors.NOT_LEADER_OR_FOLLOWER || error == Errors.FENCED_LEADER_EPOCH;
        if (!moved && error != Errors.OFFSET_NOT_AVAILABLE) {
            return;
        }
        Partition partition = image.partition(fetch.id());
        BrokerId leader = partition == null ? null : partition.leader();
        Broker broker = leader == null ? null : image.broker(leader);
        Endpoint endpoint = KafkaIds.endpoint(broker, listener);
        if (partition == null || broker == null || endpoint == null) {
            return;
        }
        int id = broker.id().value();
        if (redirected && error != Errors.FENCED_LEADER_EPOCH && !self.equals(leader)) {
            response.setPreferredReadReplica(id);
        }
        if (moved && version >= FIRST_VERSION_WITH_LEADER) {
            response.currentLeader()
                    .setLeaderId(id)
                    .setLeaderEpoch(KafkaIds.leaderEpoch(partition.leaderEpoch().value()));
            addEndpoint(broker, endpoint);
        }
    }

    private void addEndpoint(Broker broker, Endpoint endpoint) {
        if (data.nodeEndpoints().find(broker.id().value()) == null) {
            data.nodeEndpoints()
                    .add(new NodeEndpoint()
                            .setNodeId(broker.id().value())
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setRack(broker.rack().isEmpty() ? null : broker.rack()));
        }
    }

    FetchResponseData data() {
        return data;
    }
}
