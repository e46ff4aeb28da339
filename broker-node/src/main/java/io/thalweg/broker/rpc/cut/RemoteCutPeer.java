package io.thalweg.broker.rpc.cut;

import io.thalweg.broker.rpc.statistics.RemoteReports;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.AwaitBarrierRequest;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.PeerCutServiceGrpc;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierResponse;
import java.util.concurrent.CompletableFuture;

/**
 * Another broker, called at its peer port.
 *
 * @param steps used only for barriers, so that a large report cannot delay a release
 */
public record RemoteCutPeer(Endpoint peer, RemoteReports.Transport steps, RemoteReports.Transport reports)
        implements CutPeer {
    @Override
    public CompletableFuture<AwaitBarrierResponse> awaitBarrier() {
        return steps.call(
                peer,
                PeerCutServiceGrpc.getAwaitBarrierMethod(),
                AwaitBarrierRequest.getDefaultInstance(),
                Barriers.MAX_WAIT_MILLIS);
    }

    @Override
    public CompletableFuture<StepBarrierResponse> step(StepBarrierRequest request) {
        return steps.call(peer, PeerCutServiceGrpc.getStepBarrierMethod(), request, Rounds.TIMEOUT_MILLIS);
    }

    @Override
    public CompletableFuture<ReportLogsResponse> logs(ReportLogsRequest request) {
        return reports.call(peer, PeerCutServiceGrpc.getReportLogsMethod(), request, Rounds.TIMEOUT_MILLIS);
    }

    @Override
    public CompletableFuture<ReportMarksResponse> marks(ReportMarksRequest request) {
        return reports.call(peer, PeerCutServiceGrpc.getReportMarksMethod(), request, Rounds.TIMEOUT_MILLIS);
    }
}
