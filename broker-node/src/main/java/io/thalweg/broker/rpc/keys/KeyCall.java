package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.Forwarder;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import java.util.Map;

/**
 * A client's request, in the form that goes to the leader. Pure.
 *
 * @param topicId empty unless the client insists on one
 */
record KeyCall(String topic, ByteString topicId, ByteString key, PeerKeyRequest request) {
    static final int MAX_RECORDS = 1_000;

    static KeyCall of(LatestRequest latest) {
        var request = PeerKeyRequest.newBuilder().setLatest(latest);
        return new KeyCall(latest.getTopic(), latest.getTopicId(), latest.getKey(), request.build());
    }

    static KeyCall of(HistoryRequest history) {
        var request = PeerKeyRequest.newBuilder().setHistory(history);
        return new KeyCall(history.getTopic(), history.getTopicId(), history.getKey(), request.build());
    }

    static KeyCall of(KeyAppendRequest append) {
        var request = PeerKeyRequest.newBuilder().setAppend(append);
        return new KeyCall(append.getTopic(), append.getProducer().getTopicId(), append.getKey(), request.build());
    }

    boolean isAppend() {
        return request.hasAppend();
    }

    /** Whether a second copy of the request could store its records again. */
    boolean mustNotBeRepeated() {
        return isAppend() && !request.getAppend().hasProducer();
    }

    int bytes() {
        return request.getSerializedSize();
    }

    void validate() throws RejectedException {
        require(!topic.isEmpty(), "topic is not set.");
        LatestRequest latest = request.getLatest();
        require(
                latest.getMoreKeysCount() <= (latest.hasVersionBelow() ? 0 : MAX_RECORDS),
                "more_keys takes at most " + MAX_RECORDS + " keys, and none with version_below. Use several calls.");
        HistoryRequest history = request.getHistory();
        require(history.getFromOffset() >= 0, "from_offset must not be negative.");
        require(
                history.getMaxRecords() >= 0 && history.getMaxRecords() <= MAX_RECORDS,
                "max_records must be from 0 to " + MAX_RECORDS + ".");
        require(
                history.getWaitMillis() >= 0 && history.getWaitMillis() <= KeyWatches.MAX_WAIT_MILLIS,
                "wait_millis must be from 0 to " + KeyWatches.MAX_WAIT_MILLIS + ".");
        require(
                history.getLastRecords() >= 0 && history.getLastRecords() <= MAX_RECORDS,
                "last_records must be from 0 to " + MAX_RECORDS + ".");
        require(
                history.getLastRecords() == 0
                        || (history.getFromOffset() == 0
                                && history.getMaxRecords() == 0
                                && history.getWaitMillis() == 0),
                "A read of the last records takes no offset, maximum or wait.");
        if (isAppend()) {
            validate(request.getAppend());
        }
    }

    private static void validate(KeyAppendRequest append) throws RejectedException {
        require(
                append.getAbsent() || (append.hasLastOffset() && append.getLastOffset() >= 0),
                "Set either absent to true, or last_offset to the offset of the key's last record.");
        require(append.getRecordsCount() > 0, "An append needs at least one record.");
        require(
                append.getRecordsList().stream()
                        .allMatch(each -> !each.hasKey() || each.getKey().equals(append.getKey())),
                "All records of a conditional append must have its key.");
        require(append.getBaseCreateTimeMillis() >= 0, "base_create_time_millis must not be negative.");
        KeyAppendRequest.Producer producer = append.getProducer();
        require(
                producer.getId() >= 0
                        && producer.getId() < Forwarder.FIRST_RESERVED_PRODUCER_ID
                        && producer.getSequence() >= 0,
                "The producer needs an id from InitProducer, and a sequence that is not negative.");
        require(!append.hasProducer() || !producer.getTopicId().isEmpty(), "The producer needs a topic_id.");
    }

    private static void require(boolean condition, String message) throws RejectedException {
        if (!condition) {
            throw new RejectedException(Failure.invalid(message));
        }
    }

    /** Finds the indexed topic that the call names. ACLs are checked by name, so an id must belong to that name. */
    Topic topicIn(ClusterImage image) throws RejectedException {
        Topic found = PartitionLookup.topic(image, ByteString.EMPTY, topic);
        TopicId id = PartitionLookup.id(topicId, topic);
        if (id != null && !id.equals(found.id())) {
            throw new RejectedException(new Failure(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                    "Topic " + topic + " has been deleted and created again.",
                    Map.of("topic", topic)));
        }
        if (found.hidden() || !found.config().keyIndex()) {
            throw new RejectedException(KeyFailures.disabled(found));
        }
        KeyVersions.check(request.getAppend(), found, image);
        return found;
    }

    boolean isValidIn(ClusterImage image) {
        try {
            partitionIn(topicIn(image));
            return true;
        } catch (RejectedException e) {
            return false;
        }
    }

    PartitionId partitionIn(Topic indexed) throws RejectedException {
        int index = KeyScheme.partitionOf(
                key.asReadOnlyByteBuffer(), indexed.partitions().size());
        KeyAppendRequest append = request.getAppend();
        int named = append.hasProducer() ? append.getProducer().getPartition() : index;
        // An earlier attempt may have been stored before the key moved, and only that partition can tell.
        require(
                named == index || indexed.lineage().growth().ancestorsOf(index).contains(named),
                "The key belongs in partition " + index + ", not in the producer's.");
        return new PartitionId(indexed.id(), named);
    }
}
