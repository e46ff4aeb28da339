package io.thalweg.broker.rpc.cut;

import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.runtime.group.CutMarks;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierRequest.Step;
import io.thalweg.proto.v1.StepBarrierResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the barriers of a cluster, one at a time: probe, mark and release all coordinator partitions. Callers share the
 * next barrier, and a pause follows each one, so the cost for producers does not depend on the number of callers.
 */
public final class Barriers {
    static final long MIN_PAUSE_MILLIS = 250;
    /** A pause is at least this many times as long as effects were deferred before it. */
    static final int PAUSE_FACTOR = 10;

    static final long MAX_WAIT_MILLIS = 6_000;

    private final Supplier<ClusterImage> images;
    private final Function<ClusterImage, Map<BrokerId, CutPeer>> peers;
    private final CutThread thread;
    private final LongSupplier randomIds;

    // Of the thread:
    private @Nullable CompletableFuture<AwaitBarrierResponse> next;
    private boolean busy;
    private long deferredMillis;

    /** @param thread must have no long tasks, because they would delay a release */
    public Barriers(
            Supplier<ClusterImage> images,
            Function<ClusterImage, Map<BrokerId, CutPeer>> peers,
            CutThread thread,
            LongSupplier randomIds) {
        this.images = images;
        this.peers = peers;
        this.thread = thread;
        this.randomIds = randomIds;
    }

    /** From any thread. Completes after a barrier that begins after this call. */
    public CompletableFuture<AwaitBarrierResponse> await() {
        return CompletableFuture.allOf()
                .thenComposeAsync(
                        started -> {
                            CompletableFuture<AwaitBarrierResponse> shared =
                                    next == null ? new CompletableFuture<>() : next;
                            next = shared;
                            if (!busy) {
                                runNext();
                            }
                            return shared;
                        },
                        thread);
    }

    private void runNext() {
        CompletableFuture<AwaitBarrierResponse> callers = next;
        next = null;
        busy = callers != null;
        if (callers == null) {
            return;
        }
        deferredMillis = 0;
        var response = AwaitBarrierResponse.newBuilder()
                .setBarrier(randomIds.getAsLong())
                .setTimeMillis(thread.wallMillis());
        ClusterImage image = images.get();
        var request = StepBarrierRequest.newBuilder()
                .setBarrier(response.getBarrier())
                .build();
        CompletableFuture.completedFuture(image)
                .thenCompose(this::probe)
                .thenCompose(leaders -> markAndRelease(image, leaders, request))
                .whenComplete((done, failure) -> {
                    thread.schedule(Math.max(MIN_PAUSE_MILLIS, PAUSE_FACTOR * deferredMillis), this::runNext);
                    callers.complete(response.setFailure(
                                    failure == null
                                            ? ""
                                            : Replies.failure(failure).message())
                            .build());
                });
    }

    /** Finds the coordinators. If one is dead or hangs, the barrier fails here, before it has delayed anything. */
    private CompletableFuture<Map<BrokerId, CutPeer>> probe(ClusterImage image) {
        Map<BrokerId, CutPeer> all = peers.apply(image);
        return step(image, all, StepBarrierRequest.getDefaultInstance()).thenApply(responses -> {
            Map<BrokerId, CutPeer> leaders = new TreeMap<>(all);
            responses.forEach((broker, response) -> {
                if (response.getShardsCount() == 0) {
                    leaders.remove(broker);
                }
            });
            return leaders;
        });
    }

    private CompletableFuture<?> markAndRelease(
            ClusterImage image, Map<BrokerId, CutPeer> leaders, StepBarrierRequest request) {
        long startMillis = thread.steadyMillis();
        return step(image, leaders, request.toBuilder().setStep(Step.STEP_MARK).build())
                .thenCompose(marked -> {
                    var release = request.toBuilder().setStep(Step.STEP_RELEASE);
                    marked.values().forEach(response -> release.addAllOwed(response.getOwedList()));
                    return step(image, leaders, release.build());
                })
                .whenComplete((released, failure) -> {
                    deferredMillis = Math.min(thread.steadyMillis() - startMillis, CutMarks.MAX_DEFERRAL_MILLIS);
                    if (failure != null) {
                        var cancel =
                                request.toBuilder().setStep(Step.STEP_CANCEL).build();
                        leaders.values().forEach(leader -> leader.step(cancel));
                    }
                });
    }

    private CompletableFuture<Map<BrokerId, StepBarrierResponse>> step(
            ClusterImage image, Map<BrokerId, CutPeer> brokers, StepBarrierRequest request) {
        return Rounds.ask(thread, brokers, Rounds.TIMEOUT_MILLIS, peer -> peer.step(request))
                .thenApply(responses -> {
                    Rounds.requireShards(
                            image,
                            responses.values().stream().flatMap(response -> response.getShardsList().stream()),
                            request.getStep() == Step.STEP_RELEASE
                                    ? "waited more than " + CutMarks.MAX_DEFERRAL_MILLIS + " ms for the others"
                                    : "is unavailable");
                    return responses;
                });
    }
}
