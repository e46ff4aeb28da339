package io.thalweg.broker.rpc.cut;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.proto.v1.AwaitBarrierRequest;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.PeerCutServiceGrpc;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierResponse;

/** Serves this broker's part of a cut to other brokers. Thread-safe. */
public final class PeerCutEndpoint extends PeerCutServiceGrpc.PeerCutServiceImplBase {
    private final CutPeer own;

    public PeerCutEndpoint(CutPeer own) {
        this.own = own;
    }

    @Override
    public void awaitBarrier(AwaitBarrierRequest request, StreamObserver<AwaitBarrierResponse> peer) {
        Replies.send(own.awaitBarrier(), peer);
    }

    @Override
    public void stepBarrier(StepBarrierRequest request, StreamObserver<StepBarrierResponse> peer) {
        Replies.send(own.step(request), peer);
    }

    @Override
    public void reportLogs(ReportLogsRequest request, StreamObserver<ReportLogsResponse> peer) {
        Replies.send(own.logs(request), peer);
    }

    @Override
    public void reportMarks(ReportMarksRequest request, StreamObserver<ReportMarksResponse> peer) {
        Replies.send(own.marks(request), peer);
    }
}
