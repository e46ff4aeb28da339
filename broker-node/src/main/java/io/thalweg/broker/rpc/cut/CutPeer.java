package io.thalweg.broker.rpc.cut;

import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierResponse;
import java.util.concurrent.CompletableFuture;

/** The calls of peer_cut.proto to one broker, which may be this one. No call blocks. */
public interface CutPeer {
    CompletableFuture<AwaitBarrierResponse> awaitBarrier();

    CompletableFuture<StepBarrierResponse> step(StepBarrierRequest request);

    CompletableFuture<ReportLogsResponse> logs(ReportLogsRequest request);

    CompletableFuture<ReportMarksResponse> marks(ReportMarksRequest request);
}
