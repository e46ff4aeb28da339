package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.NewTopics;
import io.thalweg.broker.kafka.produce.GrowthNotices;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import thalweg.shaded.kafka.common.message.MetadataResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Answers Metadata from the image of this broker. Before it says that a topic is unknown it makes sure that the image
 * is not merely old, and creates the topic if the client wishes that and it was not deleted recently.
 */
final class MetadataApi implements ApiTable.Handler<MetadataRequestData> {

    /** Without a metadata leader the old image has to do; clients ask again. */
    private static final long FRESH_IMAGE_MILLIS = 1_000;
    /** Of one request; the client asks again for the others. */
    private static final int MAX_CREATIONS = 20;

    private final KafkaParts parts;
    private final NewTopics newTopics;
    private final GrowthNotices notices;
    private final RecentDeletions deletions = new RecentDeletions();

    MetadataApi(KafkaParts parts, NewTopics newTopics, GrowthNotices notices) {
        this.notices = notices;
        this.parts = parts;
        this.newTopics = newTopics;
    }

    @Override
    public CompletableFuture<MetadataResponseData> answer(MetadataRequestData request, KafkaCall call) {
        Map<String, Errors> whyMissing = new ConcurrentHashMap<>();
        return createMissing(request, call, whyMissing)
                .thenApplyAsync(
                        done -> {
                            var answer = new MetadataAnswer(parts.view().image(), request, call, whyMissing)
                                    .build(parts.self());
                            notices.onMetadata(call, request, answer);
                            return answer;
                        },
                        parts.handlers());
    }

    private CompletableFuture<?> createMissing(
            MetadataRequestData request, KafkaCall call, Map<String, Errors> whyMissing) {
        if (missing(request, call).isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return parts.freshImages()
                .next()
                .orTimeout(FRESH_IMAGE_MILLIS, TimeUnit.MILLISECONDS)
                .handle((image, problem) -> null)
                .thenCompose(fresh -> CompletableFuture.allOf(creatable(request, call).stream()
                        .limit(MAX_CREATIONS)
                        .map(name -> create(name, call, whyMissing))
                        .toArray(CompletableFuture<?>[]::new)));
    }

    private Set<String> creatable(MetadataRequestData request, KafkaCall call) {
        return newTopics.autoCreate() && request.allowAutoTopicCreation()
                ? deletions.creatable(missing(request, call), parts.view().image())
                : Set.of();
    }

    /** Names that could be topics, and that the caller may ask for. */
    private List<String> missing(MetadataRequestData request, KafkaCall call) {
        if (request.topics() == null) {
            return List.of();
        }
        ClusterImage image = parts.view().image();
        return request.topics().stream()
                .map(MetadataRequestTopic::name)
                .filter(name -> name != null && image.topic(name) == null && MetadataAnswer.isCreatable(name))
                .filter(name -> call.caller().may(Right.topic(Operation.DESCRIBE, name)))
                .distinct()
                .toList();
    }

    private CompletableFuture<?> create(String name, KafkaCall call, Map<String, Errors> whyMissing) {
        CreateTopicRequest creation = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(newTopics.defaultPartitions())
                .build();
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getCreateTopicMethod(), creation)
                .thenCompose(created -> parts.view()
                        .atLeast(created.getMetadataIndex())
                        .orTimeout(FRESH_IMAGE_MILLIS, TimeUnit.MILLISECONDS))
                .handle((image, problem) -> whyMissing.put(
                        name,
                        problem != null && Replies.failure(problem).reason() == ErrorReason.ERROR_REASON_FORBIDDEN
                                ? Errors.TOPIC_AUTHORIZATION_FAILED
                                : Errors.LEADER_NOT_AVAILABLE));
    }
}
