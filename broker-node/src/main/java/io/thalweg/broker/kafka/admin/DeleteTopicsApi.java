package io.thalweg.broker.kafka.admin;

import com.google.protobuf.ByteString;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.message.DeleteTopicsRequestData;
import thalweg.shaded.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import thalweg.shaded.kafka.common.message.DeleteTopicsResponseData;
import thalweg.shaded.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import thalweg.shaded.kafka.common.protocol.Errors;

/** DeleteTopics, by names and by ids. */
final class DeleteTopicsApi implements ApiTable.Handler<DeleteTopicsRequestData> {

    private static final Map<ErrorReason, Errors> BY_ID =
            Map.of(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, Errors.UNKNOWN_TOPIC_ID);

    private final KafkaParts parts;

    DeleteTopicsApi(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<DeleteTopicsResponseData> answer(DeleteTopicsRequestData request, KafkaCall call) {
        List<DeleteTopicState> wanted = new ArrayList<>(request.topics());
        request.topicNames().forEach(name -> wanted.add(new DeleteTopicState().setName(name)));
        Items<DeleteTopicState, DeleteTopicState, DeletableTopicResult> topics =
                Items.of(parts, topic -> delete(topic, call), DeleteTopicsApi::result);
        return topics.run(wanted, topic -> topic.topicId() + (topic.name() == null ? "" : "/" + topic.name()))
                .thenApply(results -> {
                    DeleteTopicsResponseData response = new DeleteTopicsResponseData();
                    results.forEach(response.responses()::mustAdd);
                    return response;
                });
    }

    /** Completes with the name and the id of the topic. */
    private CompletableFuture<DeleteTopicState> delete(DeleteTopicState topic, KafkaCall call) {
        if (hasId(topic) == (topic.name() != null)) {
            throw Errors.INVALID_REQUEST.exception("Specify either the topic name or the topic id.");
        }
        if (!hasId(topic)) {
            // A topic that is too new for this broker's image is deleted too, but reported without its id.
            Topic known = parts.view().image().topic(topic.name());
            Uuid id = known == null ? Uuid.ZERO_UUID : KafkaIds.uuid(known.id());
            return delete(topic.name(), ByteString.EMPTY, call).thenApply(name -> deleted(name, id));
        }
        TopicId id = KafkaIds.topicId(topic.topicId());
        return parts.freshImages()
                .next()
                .thenCompose(image -> delete(name(image.topic(id), call), ByteString.copyFrom(id.toBytes()), call))
                .thenApply(name -> deleted(name, topic.topicId()));
    }

    private static DeleteTopicState deleted(String name, Uuid id) {
        return new DeleteTopicState().setName(name).setTopicId(id);
    }

    /** A refusal of the admin service would tell the name. */
    private static String name(@Nullable Topic topic, KafkaCall call) {
        if (topic == null || topic.hidden()) {
            throw Errors.UNKNOWN_TOPIC_ID.exception("No topic has that id.");
        }
        if (!call.caller().admits(Right.topic(Operation.DESCRIBE, topic.name()))) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "The user is not authorized to delete the topic with that id.");
        }
        return topic.name();
    }

    private CompletableFuture<String> delete(String name, ByteString id, KafkaCall call) {
        DeleteTopicRequest deletion =
                DeleteTopicRequest.newBuilder().setName(name).setTopicId(id).build();
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getDeleteTopicMethod(), deletion)
                .thenApply(response -> name);
    }

    private static DeletableTopicResult result(
            DeleteTopicState topic, @Nullable DeleteTopicState deleted, @Nullable Throwable problem) {
        DeleteTopicState reported = deleted == null ? topic : deleted;
        ItemError error = ItemError.ofTopic(problem, hasId(topic) ? BY_ID : Map.of());
        return new DeletableTopicResult()
                .setName(reported.name())
                .setTopicId(reported.topicId())
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }

    private static boolean hasId(DeleteTopicState topic) {
        return !topic.topicId().equals(Uuid.ZERO_UUID);
    }
}
