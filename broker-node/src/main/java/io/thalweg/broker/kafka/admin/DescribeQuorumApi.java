package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DescribeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.ObserverInfo;
import io.thalweg.proto.v1.VoterInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.DescribeQuorumRequestData;
import thalweg.shaded.kafka.common.message.DescribeQuorumResponseData;
import thalweg.shaded.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import thalweg.shaded.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import thalweg.shaded.kafka.common.message.DescribeQuorumResponseData.TopicData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Translates DescribeQuorum to DescribeVoters. An end offset is the Raft index after the last committed entry. */
final class DescribeQuorumApi implements ApiTable.Handler<DescribeQuorumRequestData> {
    private static final String METADATA_TOPIC = "__cluster_metadata";
    private static final int FIRST_VERSION_WITH_NODES = 2;

    private final KafkaParts parts;

    DescribeQuorumApi(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<DescribeQuorumResponseData> answer(DescribeQuorumRequestData request, KafkaCall call)
            throws RejectedException {
        call.caller().require(Right.cluster(Operation.DESCRIBE));
        if (!namesMetadataLog(request)) {
            return CompletableFuture.completedFuture(unknownPartitions(request));
        }
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getDescribeVotersMethod(), DescribeVotersRequest.getDefaultInstance())
                .thenApply(quorum ->
                        response(quorum, call.version(), parts.wallMillis().getAsLong()));
    }

    private static boolean namesMetadataLog(DescribeQuorumRequestData request) {
        return request.topics()
                .equals(List.of(new DescribeQuorumRequestData.TopicData()
                        .setTopicName(METADATA_TOPIC)
                        .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()))));
    }

    private static DescribeQuorumResponseData unknownPartitions(DescribeQuorumRequestData request) {
        var response = new DescribeQuorumResponseData();
        for (var asked : request.topics()) {
            var topic = new TopicData().setTopicName(asked.topicName());
            asked.partitions()
                    .forEach(partition -> topic.partitions()
                            .add(new PartitionData()
                                    .setPartitionIndex(partition.partitionIndex())
                                    .setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())));
            response.topics().add(topic);
        }
        return response;
    }

    private static DescribeQuorumResponseData response(DescribeVotersResponse quorum, int version, long nowMillis) {
        var response = new DescribeQuorumResponseData();
        var log = new PartitionData()
                .setLeaderId(KafkaIds.UNKNOWN)
                .setLeaderEpoch(KafkaIds.leaderEpoch(quorum.getTerm()))
                .setHighWatermark(quorum.getCommitIndex() + 1);
        for (VoterInfo voter : quorum.getVotersList()) {
            if (voter.getLeader()) {
                log.setLeaderId(voter.getBrokerId());
            }
            log.currentVoters()
                    .add(replica(voter.getBrokerId(), voter.getCommitIndex(), voter.getSilentMillis(), nowMillis));
            // A broker is listed twice while its Raft directory is being replaced.
            if (version >= FIRST_VERSION_WITH_NODES && response.nodes().find(voter.getBrokerId()) == null) {
                var node = new DescribeQuorumResponseData.Node().setNodeId(voter.getBrokerId());
                node.listeners()
                        .add(new DescribeQuorumResponseData.Listener()
                                .setName("CONTROLLER")
                                .setHost(voter.getHost())
                                .setPort(voter.getRaftPort()));
                response.nodes().add(node);
            }
        }
        for (ObserverInfo each : quorum.getObserversList()) {
            log.observers().add(replica(each.getBrokerId(), each.getAppliedIndex(), each.getSilentMillis(), nowMillis));
        }
        return response.setTopics(
                List.of(new TopicData().setTopicName(METADATA_TOPIC).setPartitions(List.of(log))));
    }

    /** The leader does not record when a replica last caught up, so both timestamps are those of the last contact. */
    private static ReplicaState replica(int broker, long index, long silentMillis, long nowMillis) {
        long contactMillis = silentMillis < 0 ? KafkaIds.UNKNOWN : nowMillis - silentMillis;
        return new ReplicaState()
                .setReplicaId(broker)
                .setLogEndOffset(index < 0 ? KafkaIds.UNKNOWN : index + 1)
                .setLastFetchTimestamp(contactMillis)
                .setLastCaughtUpTimestamp(contactMillis);
    }
}
