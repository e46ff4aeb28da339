package io.thalweg.broker.rpc.queue.leader;

import com.google.protobuf.UnsafeByteOperations;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.SharedBytes;
import io.thalweg.broker.rpc.exchange.CallProtocol;
import io.thalweg.broker.rpc.exchange.LeaderCall;
import io.thalweg.broker.rpc.exchange.PeerCalls;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.broker.share.ScheduledRecords;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.Acks;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.PeerQueueRequest;
import io.thalweg.proto.v1.PeerQueueResponse;
import io.thalweg.proto.v1.PeerQueueServiceGrpc;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.RecordAck;
import io.thalweg.proto.v1.UnfinishedJobs;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Calls the leader of a partition, whichever broker that is. Each method makes one attempt. Futures complete on a
 * thread that must not be blocked, and fail with a {@link RejectedException}. Thread-safe, never blocks.
 */
public final class PartitionLeaders extends PeerCalls<PeerQueueRequest, PeerQueueResponse> {
    /** Longer than a watch, and than a forwarded append. */
    private static final int TIMEOUT_SECONDS = LocalLeader.WATCH_SECONDS + 5;

    private static final int MAX_APPEND_MILLIS = 30_000;

    private static final CallProtocol<PeerQueueRequest, PeerQueueResponse> PROTOCOL = new CallProtocol<>(
            "queue",
            (channel, responses) -> PeerQueueServiceGrpc.newStub(channel).exchangeQueues(responses),
            cluster -> PeerQueueRequest.newBuilder().setClusterId(cluster).build(),
            PeerQueueResponse::getCall,
            TIMEOUT_SECONDS);

    private final BrokerId self;
    private final ImageView view;
    private final Supplier<LocalLeader> local;

    /** @param local is first asked when a call is made, because the local leader itself writes dead letters */
    public PartitionLeaders(
            BrokerId self, ImageView view, Supplier<LocalLeader> local, PeerChannels channels, LongSupplier nanos) {
        super(self, PROTOCOL, channels, nanos);
        this.self = self;
        this.view = view;
        this.local = local;
    }

    public CompletableFuture<PeerQueueResponse.Records> acquire(ShareKey key, PeerQueueRequest.Acquire acquire) {
        return call(key, PeerQueueRequest.newBuilder().setAcquire(acquire)).thenApply(PeerQueueResponse::getRecords);
    }

    /** Returns the failure of each ack, in order; empty for one that was applied. */
    public CompletableFuture<List<Optional<Failure>>> acknowledge(
            ShareKey key, List<RecordAck> acks, long timeoutNanos) {
        var request = PeerQueueRequest.newBuilder()
                .setAcknowledge(PeerQueueRequest.Acknowledge.newBuilder().addAllAcks(acks));
        return call(key, request)
                .orTimeout(timeoutNanos, TimeUnit.NANOSECONDS)
                .thenApply(response -> response.getResults().getResultsList().stream()
                        .map(PartitionLeaders::failure)
                        .toList());
    }

    private static Optional<Failure> failure(PeerQueueResponse.Problem result) {
        return result.getReason() == ErrorReason.ERROR_REASON_UNSPECIFIED
                ? Optional.empty()
                : Optional.of(QueueFailures.decode(result));
    }

    /** Completes with true when {@link #acquire} may return records or fail, and with false after 30 seconds. */
    public CompletableFuture<Boolean> watch(ShareKey key) {
        return call(key, PeerQueueRequest.newBuilder().setWatch(PeerQueueRequest.Watch.getDefaultInstance()))
                .thenApply(PeerQueueResponse::getAvailable);
    }

    public CompletableFuture<ShareFigures> figures(ShareKey key) {
        return call(key, PeerQueueRequest.newBuilder().setDescribe(PeerQueueRequest.Describe.getDefaultInstance()))
                .thenApply(response -> decode(response.getFigures()));
    }

    /** Watches outlive their workers. After this call, only the brokers with a waiting worker watch again. */
    public CompletableFuture<?> endWatches(ShareKey key) {
        var describe = PeerQueueRequest.Describe.newBuilder().setEndWatches(true);
        return call(key, PeerQueueRequest.newBuilder().setDescribe(describe));
    }

    /** Lists unfinished records. The result is empty if the leader runs release 0.6.0. */
    public CompletableFuture<Optional<UnfinishedJobs>> unfinished(ShareKey key, long fromOffset) {
        var describe = PeerQueueRequest.Describe.newBuilder().setUnfinishedFrom(fromOffset);
        return call(key, PeerQueueRequest.newBuilder().setDescribe(describe))
                .thenApply(response ->
                        response.hasUnfinished() ? Optional.of(response.getUnfinished()) : Optional.empty());
    }

    /** Lists records that are not due yet. */
    public CompletableFuture<ScheduledRecords> scheduled(ShareKey key, long fromOffset, int maxRecords) {
        var list = PeerQueueRequest.ListScheduled.newBuilder()
                .setFromOffset(fromOffset)
                .setMaxRecords(maxRecords);
        return call(key, PeerQueueRequest.newBuilder().setListScheduled(list))
                .thenApply(response -> ScheduledMessages.decode(response.getScheduled()));
    }

    /** Completes with false if the record is not scheduled. */
    public CompletableFuture<Boolean> cancel(ShareKey key, long offset) {
        return call(key, PeerQueueRequest.newBuilder().setCancelOffset(offset))
                .thenApply(PeerQueueResponse::getCanceled);
    }

    private static ShareFigures decode(PeerQueueResponse.Figures figures) {
        return new ShareFigures(
                figures.getStartOffset(),
                figures.getBacklog(),
                figures.getInFlight(),
                figures.getScheduled(),
                figures.getOldestDueAgeMillis(),
                figures.getDeadLetters(),
                figures.getDropped(),
                figures.getExpired(),
                figures.getStalled(),
                new ShareDiagnosis(
                        figures.getAttempts(),
                        figures.getLastError(),
                        figures.getLastReceiveMillis(),
                        figures.getWaitingWorkers(),
                        figures.getProblem(),
                        figures.getLongestDelayMillis(),
                        figures.getMinRetentionMillis()));
    }

    public boolean isLocal(ClusterImage image, PartitionId id) {
        Partition partition = image.partition(id);
        return partition != null && partition.ledBy(self);
    }

    /**
     * Whether the leader has heard of a queue in the partition's topic since it started.
     *
     * @param hasQueue tells it of one
     */
    public CompletableFuture<Boolean> knowsQueue(PartitionId partition, boolean hasQueue) {
        var request = PeerQueueRequest.newBuilder()
                .setProbe(PeerQueueRequest.Probe.newBuilder().setHasQueue(hasQueue));
        return send(view.image(), partition, request, ErrorReason.ERROR_REASON_NOT_LEADER)
                .thenApply(PeerQueueResponse::getKnowsQueue);
    }

    /** Completes when the leader responds. Otherwise fails with a definite reason. */
    CompletableFuture<Void> probe(ClusterImage image, PartitionId partition, long timeoutNanos) {
        var request = PeerQueueRequest.newBuilder().setProbe(PeerQueueRequest.Probe.getDefaultInstance());
        var call = send(image, partition, request, ErrorReason.ERROR_REASON_NOT_LEADER);
        CompletableFuture<Boolean> timeout =
                new CompletableFuture<Boolean>().completeOnTimeout(true, timeoutNanos, TimeUnit.NANOSECONDS);
        timeout.thenRun(() -> fail(call, partition, ErrorReason.ERROR_REASON_NOT_LEADER, "did not respond"));
        return call.whenComplete((response, problem) -> timeout.cancel(false)).thenAccept(response -> {});
    }

    /** Fails with {@code LEADERSHIP_LOST}, which is indefinite, if the leader does not respond. */
    CompletableFuture<ProduceResponse> append(ClusterImage image, AppendRequest append) {
        if (isLocal(image, append.partition())) {
            return local.get().append(append);
        }
        var request = PeerQueueRequest.newBuilder();
        PeerQueueRequest.Append.Builder encoded = request.getAppendBuilder()
                .setAcks(acks(append))
                .setTimeoutMillis(Math.min(append.timeoutMillis(), MAX_APPEND_MILLIS))
                .setBatch(SharedBytes.of(List.of(append.batch())));
        append.expectedLogEnd().ifPresent(encoded::setExpectedLogEnd);
        if (append.claim().count() != KeyClaim.UNSTATED) {
            encoded.setPartitionCount(append.claim().count());
        }
        return send(image, append.partition(), request, ErrorReason.ERROR_REASON_LEADERSHIP_LOST)
                .thenApply(PeerQueueResponse::getAppended);
    }

    private static Acks acks(AppendRequest append) {
        return switch (append.acks()) {
            case ALL -> Acks.ACKS_ALL;
            case LEADER -> Acks.ACKS_LEADER;
            case NONE -> Acks.ACKS_NONE;
        };
    }

    private CompletableFuture<PeerQueueResponse> call(ShareKey key, PeerQueueRequest.Builder request) {
        request.setGroup(key.group().value());
        return send(view.image(), key.partition(), request, ErrorReason.ERROR_REASON_NOT_LEADER);
    }

    private CompletableFuture<PeerQueueResponse> send(
            ClusterImage image, PartitionId partition, PeerQueueRequest.Builder request, ErrorReason unanswered) {
        request.setTopicId(UnsafeByteOperations.unsafeWrap(partition.topic().toBytes()))
                .setPartition(partition.index());
        var result = new CompletableFuture<PeerQueueResponse>();
        Consumer<PeerQueueResponse> responses = response -> {
            if (response.hasProblem()) {
                result.completeExceptionally(new RejectedException(QueueFailures.decode(response.getProblem())));
            } else {
                result.complete(response);
            }
        };
        var call = new LeaderCall<PeerQueueRequest, PeerQueueResponse>(
                result,
                () -> local.get().handle(request.build()).thenAccept(response -> responses.accept(response.build())),
                number -> request.setCall(number).build(),
                responses,
                cause -> fail(result, partition, unanswered, cause));
        forward(image, partition, call);
        return result;
    }

    private void fail(CompletableFuture<?> call, PartitionId partition, ErrorReason reason, String cause) {
        String message = "Partition " + view.image().nameOf(partition) + " " + cause + ".";
        call.completeExceptionally(new RejectedException(Failure.of(reason, message)));
    }
}
