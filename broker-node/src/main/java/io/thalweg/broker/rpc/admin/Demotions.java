package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.proto.v1.DemoteBrokerRequest;
import io.thalweg.proto.v1.DemoteBrokerResponse;
import java.util.concurrent.CompletableFuture;

/** Demotes and restores brokers for an operator. Thread-safe, never blocks. */
record Demotions(FreshImages images, MetadataChanges proposals, DrainWait drains, OperatorLog log) {

    CompletableFuture<DemoteBrokerResponse> change(DemoteBrokerRequest request, long waitMillis) {
        if (request.getBrokerId() < 1) {
            return CompletableFuture.failedFuture(
                    new RejectedException(Failure.invalid("broker_id must be 1 or more.")));
        }
        BrokerId broker = new BrokerId(request.getBrokerId());
        Degradation.Cause cause = request.getDemote() ? Degradation.Cause.OPERATOR : Degradation.Cause.NONE;
        return log.tell(
                        proposals.once(marked -> images.next()
                                .thenCompose(image -> marked.accepted(
                                        new Command.DegradeBroker(broker, cause, "", image.index()), false))),
                        index -> Deeds.demoted(request))
                .thenCompose(index -> drains.until(image -> isReplaced(image, broker), broker, waitMillis))
                .thenApply(left ->
                        DemoteBrokerResponse.newBuilder().setLeadersLeft(left).build());
    }

    private static boolean isReplaced(ClusterImage image, BrokerId broker) {
        return image.partitionsLedBy(broker).stream()
                .allMatch(partition -> Succession.ofDegraded(image, partition) == null);
    }
}
