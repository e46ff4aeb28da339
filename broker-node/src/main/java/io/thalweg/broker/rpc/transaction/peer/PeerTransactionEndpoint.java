package io.thalweg.broker.rpc.transaction.peer;

import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.peer.Outbound;
import io.thalweg.proto.v1.PeerMarker;
import io.thalweg.proto.v1.PeerTransactionRequest;
import io.thalweg.proto.v1.PeerTransactionResponse;
import io.thalweg.proto.v1.PeerTransactionServiceGrpc;
import java.util.UUID;

/** Passes the requests of other brokers to this broker's coordinators and partitions. Never blocks. Thread-safe. */
public final class PeerTransactionEndpoint extends PeerTransactionServiceGrpc.PeerTransactionServiceImplBase {
    private final UUID clusterId;
    private final LocalTransactions local;

    public PeerTransactionEndpoint(UUID clusterId, LocalTransactions local) {
        this.clusterId = clusterId;
        this.local = local;
    }

    @Override
    public StreamObserver<PeerTransactionRequest> exchangeTransactions(StreamObserver<PeerTransactionResponse> peer) {
        ((ServerCallStreamObserver<PeerTransactionResponse>) peer).setOnCancelHandler(() -> {});
        return new Requests(new Outbound<>(peer));
    }

    private final class Requests implements StreamObserver<PeerTransactionRequest> {
        private final Outbound<PeerTransactionResponse> responses;
        private boolean sameCluster;

        Requests(Outbound<PeerTransactionResponse> responses) {
            this.responses = responses;
        }

        @Override
        public void onNext(PeerTransactionRequest request) {
            if (request.hasClusterId()) {
                sameCluster = request.getClusterId().equals(clusterId.toString());
            }
            if (!sameCluster) {
                responses.close(Status.FAILED_PRECONDITION.withDescription(
                        "WRONG_CLUSTER: this broker belongs to cluster " + clusterId));
                return;
            }
            try {
                handle(request);
            } catch (IllegalArgumentException e) {
                responses.close(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            }
        }

        private void handle(PeerTransactionRequest request) {
            long call = request.getCall();
            switch (request.getRequestCase()) {
                case CLUSTER_ID -> {}
                case ENLISTMENT ->
                    local.enlist(
                            PeerTransactionMessages.decode(request.getEnlistment()),
                            response -> responses.send(PeerTransactionMessages.encode(call, response)));
                case MARKER -> writeMarker(call, request.getMarker());
                case REQUEST_NOT_SET -> throw new IllegalArgumentException("unknown kind of request");
            }
        }

        private void writeMarker(long call, PeerMarker marker) {
            local.writeMarker(
                    PeerTransactionMessages.partition(marker.getTopicId(), marker.getPartition()),
                    PeerTransactionMessages.decode(marker),
                    written -> responses.send(PeerTransactionResponse.newBuilder()
                            .setCall(call)
                            .setMarkerWritten(written)
                            .build()));
        }

        @Override
        public void onError(Throwable problem) {
            // The sender repeats its pending requests on a new stream.
        }

        @Override
        public void onCompleted() {
            responses.close(Status.CANCELLED.withDescription("the sender ended the stream"));
        }
    }
}
