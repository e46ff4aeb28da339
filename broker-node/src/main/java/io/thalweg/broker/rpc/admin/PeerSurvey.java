package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.ReportReplicasRequest;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What the active brokers say about themselves. The metadata shows a failure only after the session timeout, and a
 * shutdown only for one broker at a time.
 *
 * @param silent the brokers that did not respond
 * @param leaving the brokers that have been told to stop
 */
public record PeerSurvey(Set<BrokerId> silent, Set<BrokerId> leaving) {
    private static final String PEER = "peer";

    /** Queries all active brokers but one. Completes within a few seconds, and never fails. */
    public static CompletableFuture<PeerSurvey> take(ClusterImage image, BrokerId except, ReplicaAsker asker) {
        var survey = new PeerSurvey(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet());
        return CompletableFuture.allOf(image.brokers().stream()
                        .filter(broker -> broker.active() && !broker.id().equals(except))
                        .map(broker -> survey.ask(broker, asker))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> survey);
    }

    private CompletableFuture<?> ask(Broker broker, ReplicaAsker asker) {
        return CompletableFuture.completedFuture(ReportReplicasRequest.getDefaultInstance())
                .thenCompose(request -> asker.report(Objects.requireNonNull(broker.listener(PEER)), request))
                .thenApply(report -> report.getStopRequested() && leaving.add(broker.id()))
                .exceptionally(failure -> silent.add(broker.id()));
    }
}
