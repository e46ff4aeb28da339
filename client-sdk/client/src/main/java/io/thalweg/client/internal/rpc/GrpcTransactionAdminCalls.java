package io.thalweg.client.internal.rpc;

import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.transaction.BlockingTransaction;
import io.thalweg.client.api.admin.transaction.TransactionDescription;
import io.thalweg.client.api.admin.transaction.TransactionQuery;
import io.thalweg.client.api.admin.transaction.TransactionState;
import io.thalweg.client.api.admin.transaction.TransactionSummary;
import io.thalweg.client.internal.runtime.port.TransactionAdminCalls;
import io.thalweg.proto.v1.AbortTransactionRequest;
import io.thalweg.proto.v1.AbortTransactionResponse;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.DescribeTransactionRequest;
import io.thalweg.proto.v1.DescribeTransactionResponse;
import io.thalweg.proto.v1.ListTransactionsRequest;
import io.thalweg.proto.v1.PartitionPositions;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The calls that inspect and abort transactions, on gRPC. */
record GrpcTransactionAdminCalls(Channels channels, long attemptMillis) implements TransactionAdminCalls {
    @Override
    public CompletableFuture<Page> list(BrokerAddress broker, TransactionQuery query, String after) {
        var request = ListTransactionsRequest.newBuilder()
                .addAllProducerIds(query.producerIds())
                .setAfter(after);
        query.states()
                .forEach(state -> request.addStates(
                        io.thalweg.proto.v1.TransactionState.valueOf("TRANSACTION_STATE_" + state.name())));
        return call(
                broker,
                TransactionServiceGrpc.getListTransactionsMethod(),
                request.build(),
                page -> new Page(
                        page.getTransactionsList().stream()
                                .map(GrpcTransactionAdminCalls::toSummary)
                                .toList(),
                        page.getMore(),
                        page.getShardsList(),
                        page.getShardCount()));
    }

    @Override
    public CompletableFuture<TransactionDescription> describe(BrokerAddress coordinator, String transactionalId) {
        var request = DescribeTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        return call(
                coordinator,
                TransactionServiceGrpc.getDescribeTransactionMethod(),
                request,
                GrpcTransactionAdminCalls::toDescription);
    }

    @Override
    public CompletableFuture<Boolean> abort(BrokerAddress coordinator, String transactionalId, long number) {
        var request = AbortTransactionRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .setNumber(number)
                .build();
        return call(
                coordinator,
                TransactionServiceGrpc.getAbortTransactionMethod(),
                request,
                AbortTransactionResponse::getAborted);
    }

    @Override
    public CompletableFuture<Map<Integer, BlockingTransaction>> blocking(BrokerAddress broker, String topic) {
        var request = DescribeTopicRequest.newBuilder().setName(topic).build();
        return call(broker, AdminServiceGrpc.getDescribeTopicMethod(), request, GrpcTransactionAdminCalls::toBlocking);
    }

    private <Q, A, T> CompletableFuture<T> call(
            BrokerAddress broker, MethodDescriptor<Q, A> method, Q request, Function<A, T> mapping) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS);
        return UnaryCall.<A, T>start(
                response -> ClientCalls.asyncUnaryCall(channels.to(broker).newCall(method, options), request, response),
                mapping);
    }

    private static Map<Integer, BlockingTransaction> toBlocking(DescribeTopicResponse described) {
        Map<Integer, BlockingTransaction> found = new TreeMap<>();
        for (PartitionPositions positions : described.getPositionsList()) {
            if (positions.hasBlockingTransaction()) {
                var blocking = positions.getBlockingTransaction();
                found.put(
                        positions.getPartition(),
                        new BlockingTransaction(
                                blocking.getProducerId(),
                                blocking.getNumber(),
                                blocking.getFirstOffset(),
                                Instant.ofEpochMilli(blocking.getStartTimeMillis())));
            }
        }
        return Collections.unmodifiableMap(found);
    }

    private static TransactionDescription toDescription(DescribeTransactionResponse described) {
        return new TransactionDescription(
                toSummary(described.getTransaction()),
                described.getCoordinator(),
                described.getPartitionsList().stream()
                        .filter(topic -> !topic.getTopic().isEmpty())
                        .flatMap(topic -> topic.getPartitionsList().stream()
                                .map(index -> new TopicPartition(topic.getTopic(), index)))
                        .sorted()
                        .toList());
    }

    private static TransactionSummary toSummary(io.thalweg.proto.v1.TransactionSummary summary) {
        return new TransactionSummary(
                summary.getTransactionalId(),
                toState(summary.getState()),
                summary.getCurrent().getProducerId(),
                summary.getCurrent().getProducerEpoch(),
                summary.getCurrent().getNumber(),
                Duration.ofMillis(summary.getTimeoutMillis()),
                summary.getStartTimeMillis() == 0 ? null : Instant.ofEpochMilli(summary.getStartTimeMillis()),
                summary.getUser(),
                summary.hasMember() ? summary.getMember().getGroup() : null,
                summary.getPartitionCount());
    }

    private static TransactionState toState(io.thalweg.proto.v1.TransactionState state) {
        return switch (state) {
            case TRANSACTION_STATE_EMPTY -> TransactionState.EMPTY;
            case TRANSACTION_STATE_OPEN -> TransactionState.OPEN;
            case TRANSACTION_STATE_COMMITTING -> TransactionState.COMMITTING;
            case TRANSACTION_STATE_ABORTING -> TransactionState.ABORTING;
            case TRANSACTION_STATE_COMMITTED -> TransactionState.COMMITTED;
            case TRANSACTION_STATE_ABORTED -> TransactionState.ABORTED;
            case TRANSACTION_STATE_UNSPECIFIED, UNRECOGNIZED -> TransactionState.UNKNOWN;
        };
    }
}
