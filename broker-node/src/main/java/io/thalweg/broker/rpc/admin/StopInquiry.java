package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.StopRisks;
import io.thalweg.proto.v1.VoterInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Collects current evidence for {@link StopSafety}, on behalf of an operator. Thread-safe, never blocks. */
record StopInquiry(FreshImages images, VoterGateway voters, ReplicaAsker asker) {
    private static final long METADATA_TIMEOUT_SECONDS = 4;
    private static final StopRisks UNKNOWN = StopRisks.newBuilder()
            .addReasons("no metadata leader responded, so the state of the other brokers is unknown")
            .build();

    CompletableFuture<StopRisks> check(int brokerId) {
        return images.next()
                .thenCombine(voters.list(), (image, listed) -> check(brokerId, image, listed.getVotersList()))
                .orTimeout(METADATA_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionally(failure -> CompletableFuture.completedFuture(UNKNOWN))
                .thenCompose(risks -> risks);
    }

    private CompletableFuture<StopRisks> check(int brokerId, ClusterImage image, List<VoterInfo> listed) {
        if (brokerId < 1 || image.broker(new BrokerId(brokerId)) == null) {
            return CompletableFuture.failedFuture(new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_BROKER_NOT_FOUND, "Broker " + brokerId + " is not registered.")));
        }
        BrokerId subject = new BrokerId(brokerId);
        // The responses arrive on the session's thread, which must not scan the partitions.
        return PeerSurvey.take(image, subject, asker)
                .thenApplyAsync(peers -> StopSafety.of(image, subject, listed, peers), Thread::startVirtualThread);
    }
}
