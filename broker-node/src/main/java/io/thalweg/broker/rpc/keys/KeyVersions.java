package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.Map;

/**
 * Ties the versions of keys to their topic, because a topic that is created again has the same offsets. The broker that
 * receives a call does so, whichever release the leader has. Pure.
 */
final class KeyVersions {
    private KeyVersions() {}

    static void check(KeyAppendRequest append, Topic topic, ClusterImage image) throws RejectedException {
        ByteString id = append.getVersionTopicId();
        if (!append.hasLastOffset() || id.equals(idOf(topic))) {
            return;
        }
        if (!id.isEmpty()) {
            throw new RejectedException(new Failure(
                    ErrorReason.ERROR_REASON_KEY_CONFLICT,
                    "The expected version is from another topic, such as a deleted one with the name " + topic.name()
                            + ". Read the key again.",
                    Map.of("cause", "otherTopic")));
        }
        // Until every broker returns versions, a client has nothing but the offset.
        if (!append.hasProducer() && image.counters().featureLevel() >= FeatureLevel.KEY_VERSIONS) {
            throw new RejectedException(Failure.invalid("An offset alone would also match in a topic that is created"
                    + " again. Pass the version that a read or a write has returned to ifLast or If-Match; with gRPC,"
                    + " set version_topic_id."));
        }
    }

    /** Completes the leader's response, and replaces a page whose leader has ignored a part of the request. */
    static PeerKeyResponse stamped(PeerKeyRequest request, PeerKeyResponse response, Topic topic) {
        PeerKeyResponse.Builder stamped = response.toBuilder();
        HistoryRequest history = request.getHistory();
        if (response.hasLatest()) {
            stamped.getLatestBuilder().setTopicId(idOf(topic));
        } else if (response.hasAppended()) {
            stamped.getAppendedBuilder().setTopicId(idOf(topic));
        } else if (response.hasHistory()
                && !response.getHistory().hasResumeOffset()
                && (history.getWaitMillis() > 0 || history.getLastRecords() > 0)) {
            return KeyMessages.problem(Failure.of(
                    ErrorReason.ERROR_REASON_FEATURE_LEVEL_UNSUPPORTED,
                    "The key's leader can neither watch a key nor read its last records. Upgrade all brokers."));
        } else if (response.hasHistory() && !topic.growth().splits().isEmpty()) {
            int owner = KeyScheme.partitionOf(
                    history.getKey().asReadOnlyByteBuffer(), topic.partitions().size());
            stamped.getHistoryBuilder()
                    .addKeyPartitions(owner)
                    .addAllKeyPartitions(topic.lineage().growth().ancestorsOf(owner));
        }
        return stamped.build();
    }

    private static ByteString idOf(Topic topic) {
        return ByteString.copyFrom(topic.id().toBytes());
    }
}
