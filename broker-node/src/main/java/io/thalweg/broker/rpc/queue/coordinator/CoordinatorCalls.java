package io.thalweg.broker.rpc.queue.coordinator;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.exchange.Attempts;
import io.thalweg.broker.rpc.exchange.CallProtocol;
import io.thalweg.broker.rpc.exchange.PeerCalls;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.PeerShareRequest;
import io.thalweg.proto.v1.PeerShareResponse;
import io.thalweg.proto.v1.PeerShareServiceGrpc;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends requests to the leader of a coordinator partition. While the partition has no leader, or its leader is not yet
 * serving, a request is repeated for up to {@link #RETRY_SECONDS}. A request that may have taken effect is never
 * repeated. Thread-safe.
 */
class CoordinatorCalls extends PeerCalls<PeerShareRequest, PeerShareResponse> {
    static final long RETRY_SECONDS = 4;
    static final long TIMEOUT_SECONDS = 5;

    private static final int MAX_WAITING = 10_000;
    private static final String NO_LEADER = "currently has no leader";

    private static final CallProtocol<PeerShareRequest, PeerShareResponse> PROTOCOL = new CallProtocol<>(
            "share group",
            (channel, responses) -> PeerShareServiceGrpc.newStub(channel).exchangeShares(responses),
            cluster -> PeerShareRequest.newBuilder().setClusterId(cluster).build(),
            PeerShareResponse::getCall,
            TIMEOUT_SECONDS);

    private final ImageView view;
    private final Supplier<CompletableFuture<Topic>> coordinatorTopic;
    private final LongSupplier nanoClock;
    private final BlockingQueue<Runnable> waiting = new ArrayBlockingQueue<>(MAX_WAITING);

    CoordinatorCalls(
            BrokerId self,
            ImageView view,
            Supplier<CompletableFuture<Topic>> coordinatorTopic,
            PeerChannels channels,
            LongSupplier nanoClock) {
        super(self, PROTOCOL, channels, nanoClock);
        this.view = view;
        this.coordinatorTopic = coordinatorTopic;
        this.nanoClock = nanoClock;
    }

    /**
     * Creates the coordinator topic if necessary. The future fails with {@link ShareException}.
     *
     * @param shard returns the index of the coordinator partition, given their number
     */
    <T> CompletableFuture<T> send(IntUnaryOperator shard, ShareCall.Request<T> request) {
        long endNanos = nanoClock.getAsLong() + TimeUnit.SECONDS.toNanos(RETRY_SECONDS);
        var result = new CompletableFuture<T>();
        BiConsumer<Throwable, Runnable> onFailure = (failure, again) -> {
            ShareException refusal = ShareCall.refusal(failure);
            if (refusal.error() != ShareError.NOT_COORDINATOR) {
                result.completeExceptionally(refusal);
            } else if (nanoClock.getAsLong() - endNanos >= 0 || !waiting.offer(again)) {
                result.completeExceptionally(
                        ShareCall.unavailable(NO_LEADER.equals(refusal.getMessage()) ? NO_LEADER : "is not ready"));
            } else if (isClosed()) {
                retryWaiting();
            }
        };
        Topic known = view.image().topic(GroupCoordinators.TOPIC);
        CompletableFuture<Topic> created = known != null
                ? CompletableFuture.completedFuture(known)
                : coordinatorTopic.get().orTimeout(RETRY_SECONDS, TimeUnit.SECONDS);
        created.whenComplete((topic, failure) -> {
            if (failure == null) {
                Attempts.run(result, () -> attempt(shard, request), onFailure);
            } else {
                result.completeExceptionally(ShareCall.refusal(failure));
            }
        });
        return result;
    }

    private <T> CompletableFuture<T> attempt(IntUnaryOperator shard, ShareCall.Request<T> request) {
        if (isClosed()) {
            return CompletableFuture.failedFuture(
                    ShareCall.unavailable("is not reachable, because this broker is shutting down"));
        }
        ClusterImage image = view.image();
        Topic topic = image.topic(GroupCoordinators.TOPIC);
        Partition partition = topic == null
                ? null
                : image.partition(new PartitionId(
                        topic.id(), shard.applyAsInt(topic.partitions().size())));
        if (partition == null || partition.leader() == null) {
            return CompletableFuture.failedFuture(new ShareException(ShareError.NOT_COORDINATOR, NO_LEADER));
        }
        var call = new ShareCall<>(request, partition.id().index());
        forward(image, partition.id(), call.toLeader());
        return call.outcome;
    }

    @Override
    public void onImage(ClusterImage image) {
        super.onImage(image);
        retryWaiting();
    }

    @Override
    public void expire() {
        super.expire();
        retryWaiting();
    }

    @Override
    public void close() {
        super.close();
        retryWaiting();
    }

    private void retryWaiting() {
        List<Runnable> due = new ArrayList<>();
        waiting.drainTo(due);
        due.forEach(Runnable::run);
    }
}
