package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.kafka.group.GroupCalls;
import io.thalweg.broker.kafka.group.GroupErrors;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.transaction.coordinator.AddPartitionsRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.AddOffsetsToTxnRequestData;
import thalweg.shaded.kafka.common.message.AddOffsetsToTxnResponseData;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnRequestData;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnResponseData;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import thalweg.shaded.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Handles AddPartitionsToTxn and AddOffsetsToTxn, which only transaction version 1 uses. Thread-safe. */
final class AddParticipants {
    private final ImageView view;
    private final TransactionCalls calls;

    AddParticipants(ImageView view, TransactionCalls calls) {
        this.view = view;
        this.calls = calls;
    }

    /** Adds all partitions or none. If some are wrong, the others have the error OPERATION_NOT_ATTEMPTED. */
    CompletableFuture<AddPartitionsToTxnResponseData> partitions(
            AddPartitionsToTxnRequestData request, KafkaCall call) {
        ClusterImage image = view.image();
        TransactionalId id = KafkaTransactions.writable(request.v3AndBelowTransactionalId(), call.caller());
        var response = new AddPartitionsToTxnResponseData();
        Set<PartitionId> partitions = new LinkedHashSet<>();
        List<AddPartitionsToTxnPartitionResult> valid = new ArrayList<>();
        boolean allValid = true;
        for (AddPartitionsToTxnTopic wanted : request.v3AndBelowTopics()) {
            Topic topic = image.topic(wanted.name());
            boolean allowed = call.caller().admits(Right.topic(Operation.WRITE, wanted.name()))
                    && (topic == null || !topic.hidden());
            var results = new AddPartitionsToTxnTopicResult().setName(wanted.name());
            response.resultsByTopicV3AndBelow().add(results);
            for (int index : new LinkedHashSet<>(wanted.partitions())) {
                var result = new AddPartitionsToTxnPartitionResult().setPartitionIndex(index);
                results.resultsByPartition().add(result);
                if (allowed
                        && topic != null
                        && index >= 0
                        && index < topic.partitions().size()) {
                    partitions.add(new PartitionId(topic.id(), index));
                    valid.add(result);
                } else {
                    allValid = false;
                    result.setPartitionErrorCode(
                            (allowed ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.TOPIC_AUTHORIZATION_FAILED).code());
                }
            }
        }
        if (!allValid || partitions.isEmpty()) {
            valid.forEach(result -> result.setPartitionErrorCode(Errors.OPERATION_NOT_ATTEMPTED.code()));
            return CompletableFuture.completedFuture(response);
        }
        var transaction = new TransactionRef(request.v3AndBelowProducerId(), request.v3AndBelowProducerEpoch());
        return add(ApiKeys.ADD_PARTITIONS_TO_TXN, call, id, transaction, List.copyOf(partitions))
                .thenApply(added -> response);
    }

    /** The participant for a group's offsets is the group's coordinator partition. */
    CompletableFuture<AddOffsetsToTxnResponseData> offsets(AddOffsetsToTxnRequestData request, KafkaCall call) {
        ClusterImage image = view.image();
        TransactionalId id = KafkaTransactions.writable(request.transactionalId(), call.caller());
        var transaction = new TransactionRef(request.producerId(), request.producerEpoch());
        return GroupCalls.group(call.caller(), Operation.READ, request.groupId())
                .thenCompose(group ->
                        add(ApiKeys.ADD_OFFSETS_TO_TXN, call, id, transaction, List.of(partition(group, image))))
                .handle((added, problem) -> new AddOffsetsToTxnResponseData()
                        .setErrorCode((problem == null ? Errors.NONE : GroupErrors.of(problem)).code()));
    }

    private static PartitionId partition(GroupId group, ClusterImage image) {
        Topic topic = image.topic(GroupCoordinators.TOPIC);
        if (topic == null) {
            throw Errors.NOT_COORDINATOR.exception();
        }
        return new PartitionId(
                topic.id(), group.coordinatorPartition(topic.partitions().size()));
    }

    private CompletableFuture<Boolean> add(
            ApiKeys api, KafkaCall call, TransactionalId id, TransactionRef transaction, List<PartitionId> partitions) {
        var request = new AddPartitionsRequest(
                id,
                transaction,
                partitions,
                call.caller().actor().user(),
                call.connection().number());
        return calls.ask(api, call, (access, result) -> access.addPartitions(request, result));
    }
}
