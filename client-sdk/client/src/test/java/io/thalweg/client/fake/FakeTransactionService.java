package io.thalweg.client.fake;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.proto.v1.AddOffsetsRequest;
import io.thalweg.proto.v1.AddOffsetsResponse;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.EndTransactionResponse;
import io.thalweg.proto.v1.FindCoordinatorResponse;
import io.thalweg.proto.v1.FindTransactionCoordinatorRequest;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.InitTransactionsResponse;
import io.thalweg.proto.v1.TransactionServiceGrpc;

/** The calls of transactional producers at one fake broker. */
final class FakeTransactionService extends TransactionServiceGrpc.TransactionServiceImplBase {
    private final FakeCluster cluster;
    private final FakeBroker broker;

    private interface Handler<T> {
        T respond() throws Refused;
    }

    FakeTransactionService(FakeCluster cluster, FakeBroker broker) {
        this.cluster = cluster;
        this.broker = broker;
    }

    @Override
    public void findTransactionCoordinator(
            FindTransactionCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> out) {
        respond(
                out,
                () -> FindCoordinatorResponse.newBuilder()
                        .setHost("127.0.0.1")
                        .setPort(cluster.broker(cluster.findCoordinator()).port())
                        .build());
    }

    @Override
    public void initTransactions(InitTransactionsRequest request, StreamObserver<InitTransactionsResponse> out) {
        respond(
                out,
                () -> InitTransactionsResponse.newBuilder()
                        .setNext(coordinator().init(request))
                        .build());
    }

    @Override
    public void addOffsets(AddOffsetsRequest request, StreamObserver<AddOffsetsResponse> out) {
        respond(out, () -> {
            coordinator().addOffsets(request);
            return AddOffsetsResponse.getDefaultInstance();
        });
    }

    @Override
    public void endTransaction(EndTransactionRequest request, StreamObserver<EndTransactionResponse> out) {
        respond(
                out,
                () -> EndTransactionResponse.newBuilder()
                        .setNext(coordinator().end(request))
                        .build());
    }

    private FakeTransactions coordinator() throws Refused {
        cluster.requireCoordinator(broker);
        return cluster.transactions();
    }

    private <T> void respond(StreamObserver<T> out, Handler<T> handler) {
        if (cluster.transactions().isUnsupported()) {
            out.onError(Status.UNIMPLEMENTED.withDescription("Method not found").asException());
            return;
        }
        try {
            out.onNext(handler.respond());
            out.onCompleted();
        } catch (Refused e) {
            out.onError(FakeBroker.toFailure(e));
        }
    }
}
