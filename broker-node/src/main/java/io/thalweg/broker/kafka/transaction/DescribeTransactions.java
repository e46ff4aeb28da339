package io.thalweg.broker.kafka.transaction;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaTransactions;
import io.thalweg.broker.kafka.group.GroupCalls;
import io.thalweg.broker.kafka.group.VisibleTopic;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.message.DescribeTransactionsRequestData;
import thalweg.shaded.kafka.common.message.DescribeTransactionsResponseData;
import thalweg.shaded.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import thalweg.shaded.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Describes transactional ids of both protocols, with the partitions that the caller may see. Thread-safe. */
final class DescribeTransactions implements ApiTable.Handler<DescribeTransactionsRequestData> {
    private static final long NO_TIME = -1;

    private final ImageView view;
    private final TransactionCalls calls;

    DescribeTransactions(ImageView view, TransactionCalls calls) {
        this.view = view;
        this.calls = calls;
    }

    @Override
    public CompletableFuture<DescribeTransactionsResponseData> answer(
            DescribeTransactionsRequestData request, KafkaCall call) {
        return GroupCalls.each(request.transactionalIds().stream().distinct().toList(), name -> describe(name, call))
                .thenApply(states -> new DescribeTransactionsResponseData().setTransactionStates(states));
    }

    private CompletableFuture<TransactionState> describe(String name, KafkaCall call) {
        var state = new TransactionState().setTransactionalId(name);
        TransactionalId id;
        try {
            id = KafkaTransactions.describable(name, call.caller());
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(
                    state.setErrorCode(Errors.forException(e).code()));
        }
        return calls.<TransactionDescription>ask(
                        ApiKeys.DESCRIBE_TRANSACTIONS, call, (access, result) -> access.describe(id, result))
                .thenApply(found -> fill(state, found, call.caller()))
                .exceptionally(
                        problem -> state.setErrorCode(KafkaErrors.of(problem).code()));
    }

    private TransactionState fill(TransactionState state, TransactionDescription found, Caller caller) {
        for (VisibleTopic topic : VisibleTopic.of(found.partitions(), caller, view.image())) {
            if (!topic.name().equals(GroupCoordinators.TOPIC)) {
                state.topics().add(new TopicData().setTopic(topic.name()).setPartitions(topic.partitions()));
            }
        }
        return state.setTransactionState(StateNames.of(found.state()))
                .setProducerId(found.current().producerId())
                .setProducerEpoch((short) found.current().producerEpoch())
                .setTransactionTimeoutMs(found.timeoutMillis())
                .setTransactionStartTimeMs(found.startTimeMillis() > 0 ? found.startTimeMillis() : NO_TIME);
    }
}
