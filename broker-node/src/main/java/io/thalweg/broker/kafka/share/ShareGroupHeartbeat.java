package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupText;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ShareGroupHeartbeatRequestData;
import thalweg.shaded.kafka.common.message.ShareGroupHeartbeatResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** The request with which share consumers join, stay in and leave their group. Thread-safe. */
final class ShareGroupHeartbeat implements ApiTable.Handler<ShareGroupHeartbeatRequestData> {

    private static final int JOIN = 0;
    private static final int LEAVE = -1;
    private static final int MAX_TEXT_BYTES = 249;

    private final ShareGroups groups;

    ShareGroupHeartbeat(ShareGroups groups) {
        this.groups = groups;
    }

    @Override
    public CompletableFuture<ShareGroupHeartbeatResponseData> answer(
            ShareGroupHeartbeatRequestData request, KafkaCall call) {
        return ShareCalls.group(call.caller(), Operation.READ, request.groupId())
                .thenCompose(group -> QueueFailures.attributed(
                        groups.heartbeat(heartbeat(group, request, call)),
                        joined -> request.memberEpoch() == JOIN,
                        call.caller(),
                        ClientEvent.MEMBERS))
                .thenApply(response -> response(request.memberId(), response))
                .exceptionally(problem -> new ShareGroupHeartbeatResponseData()
                        .setErrorCode(ShareCalls.error(problem).code())
                        .setErrorMessage(ShareCalls.message(problem)));
    }

    /** @throws ApiException if the id is missing or cannot be stored */
    static String memberId(@Nullable String id) {
        if (id == null || id.isEmpty()) {
            throw Errors.INVALID_REQUEST.exception("The member id must not be empty.");
        }
        try {
            GroupText.require("a member id", id);
            return id;
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(e.getMessage());
        }
    }

    private static ShareHeartbeat heartbeat(GroupId group, ShareGroupHeartbeatRequestData request, KafkaCall call) {
        List<String> topics = request.subscribedTopicNames();
        if (request.memberEpoch() < LEAVE) {
            throw Errors.INVALID_REQUEST.exception("The member epoch " + request.memberEpoch() + " is not valid.");
        }
        if (request.memberEpoch() == JOIN && (topics == null || topics.isEmpty())) {
            throw Errors.INVALID_REQUEST.exception("A member must subscribe to a topic when it joins.");
        }
        if (topics != null && request.memberEpoch() != LEAVE) {
            topics.forEach(topic -> requireRead(topic, call.caller()));
        }
        return new ShareHeartbeat(
                group,
                memberId(request.memberId()),
                request.memberEpoch(),
                GroupText.shortened(call.clientId(), MAX_TEXT_BYTES),
                call.caller().actor().address(),
                GroupText.shortened(Objects.requireNonNullElse(request.rackId(), ""), MAX_TEXT_BYTES),
                topics);
    }

    private static void requireRead(String topic, Caller caller) {
        try {
            caller.require(Right.topic(Operation.READ, topic));
        } catch (RejectedException e) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(e.getMessage());
        }
    }

    private static ShareGroupHeartbeatResponseData response(String member, ShareHeartbeat.Response from) {
        var response = new ShareGroupHeartbeatResponseData()
                .setMemberId(member)
                .setMemberEpoch(from.memberEpoch())
                .setHeartbeatIntervalMs(from.intervalMillis());
        Map<TopicId, Integer> counts = from.assignment();
        if (counts != null) {
            var assignment = new ShareGroupHeartbeatResponseData.Assignment();
            counts.forEach((topic, count) -> assignment
                    .topicPartitions()
                    .add(new ShareGroupHeartbeatResponseData.TopicPartitions()
                            .setTopicId(KafkaIds.uuid(topic))
                            .setPartitions(IntStream.range(0, count).boxed().toList())));
            response.setAssignment(assignment);
        }
        return response;
    }
}
