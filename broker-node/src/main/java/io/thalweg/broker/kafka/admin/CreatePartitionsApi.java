package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.CreatePartitionsRequestData;
import thalweg.shaded.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsAssignment;
import thalweg.shaded.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import thalweg.shaded.kafka.common.message.CreatePartitionsResponseData;
import thalweg.shaded.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import thalweg.shaded.kafka.common.protocol.Errors;

/** CreatePartitions. Unlike our own call it refuses the number that the topic has already, as Kafka does. */
final class CreatePartitionsApi implements ApiTable.Handler<CreatePartitionsRequestData> {

    private static final Map<ErrorReason, Errors> BY_COUNT =
            Map.of(ErrorReason.ERROR_REASON_INVALID_REQUEST, Errors.INVALID_PARTITIONS);

    private final KafkaParts parts;

    CreatePartitionsApi(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<CreatePartitionsResponseData> answer(CreatePartitionsRequestData request, KafkaCall call) {
        Items<CreatePartitionsTopic, Void, CreatePartitionsTopicResult> topics = Items.of(
                parts,
                topic -> add(topic, request.validateOnly(), call),
                (topic, none, problem) -> result(topic, problem));
        return topics.run(request.topics(), CreatePartitionsTopic::name)
                .thenApply(results -> new CreatePartitionsResponseData().setResults(results));
    }

    private CompletableFuture<Void> add(CreatePartitionsTopic topic, boolean validateOnly, KafkaCall call) {
        if (topic.count() < 1) {
            throw Errors.INVALID_PARTITIONS.exception("The count must be the new total number of partitions.");
        }
        AlterTopicRequest.Builder change = AlterTopicRequest.newBuilder()
                .setName(topic.name())
                .setPartitions(topic.count())
                .setValidateOnly(validateOnly);
        assignments(topic).forEach(added -> change.addPlacementBuilder().addAllBrokers(added.brokerIds()));
        return parts.nativeCalls()
                .call(call, AdminServiceGrpc.getAlterTopicMethod(), change.build())
                .thenAccept(altered -> {
                    if (!altered.getChanged()) {
                        throw Errors.INVALID_PARTITIONS.exception(
                                "Topic already has " + altered.getPartitions() + " partition(s).");
                    }
                });
    }

    private static List<CreatePartitionsAssignment> assignments(CreatePartitionsTopic topic) {
        return Objects.requireNonNullElse(topic.assignments(), List.of());
    }

    private CreatePartitionsTopicResult result(CreatePartitionsTopic topic, @Nullable Throwable problem) {
        Topic existing = parts.view().image().topic(topic.name());
        boolean addsNone =
                existing != null && topic.count() <= existing.partitions().size();
        ItemError error = ItemError.ofTopic(
                problem, addsNone || assignments(topic).isEmpty() ? BY_COUNT : ItemError.ofPlacement());
        return new CreatePartitionsTopicResult()
                .setName(topic.name())
                .setErrorCode(error.code())
                .setErrorMessage(error.message());
    }
}
