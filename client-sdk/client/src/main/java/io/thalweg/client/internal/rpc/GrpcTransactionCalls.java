package io.thalweg.client.internal.rpc;

import io.grpc.stub.StreamObserver;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.internal.runtime.port.MemberOffsets;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.client.internal.runtime.port.TransactionCalls;
import io.thalweg.client.internal.runtime.port.TransactionOwner;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.AddOffsetsResponse;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.EndTransactionResponse;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import io.thalweg.proto.v1.FindTransactionCoordinatorRequest;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.InitTransactionsResponse;
import io.thalweg.proto.v1.TransactionMember;
import io.thalweg.proto.v1.TransactionRef;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import io.thalweg.proto.v1.TransactionServiceGrpc.TransactionServiceStub;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The calls of a transactional producer on gRPC. */
final class GrpcTransactionCalls implements TransactionCalls {
    private final Channels channels;
    private final long attemptMillis;

    GrpcTransactionCalls(Channels channels, long attemptMillis) {
        this.channels = channels;
        this.attemptMillis = attemptMillis;
    }

    @Override
    public CompletableFuture<BrokerAddress> findCoordinator(BrokerAddress broker, String transactionalId) {
        var request = FindTransactionCoordinatorRequest.newBuilder()
                .setTransactionalId(transactionalId)
                .build();
        return this.<FindCoordinatorResponse, BrokerAddress>call(
                broker,
                (stub, response) -> stub.findTransactionCoordinator(request, response),
                found -> new BrokerAddress(found.getHost(), found.getPort()));
    }

    @Override
    public CompletableFuture<ProducerIdentity> init(
            BrokerAddress coordinator, TransactionOwner owner, int timeoutMillis, @Nullable ProducerIdentity previous) {
        var request =
                InitTransactionsRequest.newBuilder().setOwner(toWire(owner)).setTimeoutMillis(timeoutMillis);
        if (previous != null) {
            request.setPrevious(toWire(previous));
        }
        return this.<InitTransactionsResponse, ProducerIdentity>call(
                coordinator,
                (stub, response) -> stub.initTransactions(request.build(), response),
                done -> toIdentity(done.getNext()));
    }

    @Override
    public CompletableFuture<Void> addOffsets(
            BrokerAddress coordinator, ProducerIdentity transaction, String group, MemberOffsets offsets) {
        var request = AddOffsetsRequest.newBuilder()
                .setTransaction(toWire(transaction))
                .setOffsets(CommitOffsetsRequest.newBuilder()
                        .setGroup(group)
                        .setMemberId(offsets.member().memberId())
                        .setMemberEpoch(offsets.member().memberEpoch())
                        .addAllOffsets(GroupMapping.toWire(offsets.offsets(), offsets.topicIds())))
                .build();
        return this.<AddOffsetsResponse, Boolean>call(
                        coordinator, (stub, response) -> stub.addOffsets(request, response), done -> true)
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<ProducerIdentity> commit(
            BrokerAddress coordinator, TransactionOwner owner, ProducerIdentity transaction, MemberOffsets offsets) {
        return end(
                coordinator,
                ending(owner, transaction)
                        .setCommit(true)
                        .setMemberEpoch(offsets.member().memberEpoch())
                        .addAllOffsets(GroupMapping.toWire(offsets.offsets(), offsets.topicIds()))
                        .build());
    }

    @Override
    public CompletableFuture<ProducerIdentity> abort(
            BrokerAddress coordinator, TransactionOwner owner, ProducerIdentity transaction) {
        return end(coordinator, ending(owner, transaction).build());
    }

    private static EndTransactionRequest.Builder ending(TransactionOwner owner, ProducerIdentity transaction) {
        return EndTransactionRequest.newBuilder().setOwner(toWire(owner)).setTransaction(toWire(transaction));
    }

    private CompletableFuture<ProducerIdentity> end(BrokerAddress coordinator, EndTransactionRequest request) {
        return this.<EndTransactionResponse, ProducerIdentity>call(
                coordinator,
                (stub, response) -> stub.endTransaction(request, response),
                done -> toIdentity(done.getNext()));
    }

    private <A, T> CompletableFuture<T> call(
            BrokerAddress broker,
            BiConsumer<TransactionServiceStub, StreamObserver<A>> method,
            Function<A, T> mapping) {
        return UnaryCall.<A, T>start(
                response -> method.accept(
                        TransactionServiceGrpc.newStub(channels.forCalls(broker))
                                .withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS),
                        response),
                mapping);
    }

    private static io.thalweg.proto.v1.TransactionOwner toWire(TransactionOwner owner) {
        var wire = io.thalweg.proto.v1.TransactionOwner.newBuilder();
        switch (owner) {
            case TransactionOwner.Named named -> wire.setTransactionalId(named.transactionalId());
            case TransactionOwner.Member member ->
                wire.setMember(
                        TransactionMember.newBuilder().setGroup(member.group()).setMemberId(member.memberId()));
        }
        return wire.build();
    }

    private static TransactionRef toWire(ProducerIdentity transaction) {
        return TransactionRef.newBuilder()
                .setProducerId(transaction.id())
                .setProducerEpoch(transaction.epoch())
                .setNumber(transaction.transactionNumber())
                .build();
    }

    private static ProducerIdentity toIdentity(TransactionRef wire) {
        return new ProducerIdentity(wire.getProducerId(), wire.getProducerEpoch(), wire.getNumber());
    }
}
