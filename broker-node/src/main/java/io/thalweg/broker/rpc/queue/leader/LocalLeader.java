package io.thalweg.broker.rpc.queue.leader;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupText;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.SharedBytes;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.UnfinishedJob;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.JobState;
import io.thalweg.proto.v1.PeerQueueRequest;
import io.thalweg.proto.v1.PeerQueueResponse;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.RecordAck;
import io.thalweg.proto.v1.UnfinishedJobs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Serves the requests of peer_queue.proto for the partitions that this broker leads. Thread-safe, never blocks. */
public final class LocalLeader {
    static final int WATCH_SECONDS = 30;
    private static final int MAX_ERROR_BYTES = 249;

    private final ImageView view;
    private final ShareAccess shares;
    private final AcquiredRecords records;
    private final LocalAppends appends;
    private final Executor executor;
    private final Map<Runnable, ShareKey> watches = new ConcurrentHashMap<>();
    private final Set<TopicId> topicsWithQueues = ConcurrentHashMap.newKeySet();

    /** @param executor builds the responses, so that the threads of {@code shares} do not */
    public LocalLeader(ImageView view, ShareAccess shares, LocalAppends appends, Executor executor) {
        this.view = view;
        this.shares = shares;
        this.records = new AcquiredRecords(shares, executor);
        this.appends = appends;
        this.executor = executor;
    }

    /**
     * Returns the response without a call number. The future does not fail.
     *
     * @throws IllegalArgumentException if the request is malformed
     */
    CompletableFuture<PeerQueueResponse.Builder> handle(PeerQueueRequest request) {
        try {
            return dispatch(request).exceptionally(problem -> failed(QueueFailures.of(problem)));
        } catch (RejectedException e) {
            return CompletableFuture.completedFuture(failed(e.failure()));
        }
    }

    CompletableFuture<ProduceResponse> append(AppendRequest request) {
        return appends.append(request);
    }

    private CompletableFuture<PeerQueueResponse.Builder> dispatch(PeerQueueRequest request) throws RejectedException {
        ClusterImage image = view.image();
        Topic topic = PartitionLookup.topic(image, request.getTopicId(), "");
        PartitionId partition =
                PartitionLookup.partition(image, topic, request.getPartition()).id();
        BatchIntake.requireWritable(topic);
        if ((!request.getGroup().isEmpty() || request.getProbe().getHasQueue()) && topicsWithQueues.add(topic.id())) {
            topicsWithQueues.removeIf(id -> view.image().topic(id) == null);
        }
        PeerQueueResponse.Builder response = PeerQueueResponse.newBuilder();
        return switch (request.getRequestCase()) {
            case ACQUIRE ->
                records.acquire(key(request, partition), topic.name(), request.getAcquire())
                        .thenApply(response::setRecords);
            case ACKNOWLEDGE ->
                acknowledge(key(request, partition), request.getAcknowledge()).thenApply(response::setResults);
            case WATCH -> watch(key(request, partition)).thenApply(response::setAvailable);
            case DESCRIBE ->
                request.getDescribe().hasUnfinishedFrom()
                        ? shares.unfinished(
                                        key(request, partition),
                                        request.getDescribe().getUnfinishedFrom())
                                .thenApply(jobs -> response.setUnfinished(encode(jobs)))
                        : describe(key(request, partition), request.getDescribe())
                                .thenApply(figures -> response.setFigures(encode(figures)));
            case LIST_SCHEDULED ->
                shares.scheduled(
                                key(request, partition),
                                request.getListScheduled().getFromOffset(),
                                request.getListScheduled().getMaxRecords())
                        .thenApply(page -> response.setScheduled(ScheduledMessages.encode(page)));
            case CANCEL_OFFSET ->
                shares.cancel(key(request, partition), request.getCancelOffset())
                        .thenApply(response::setCanceled);
            case PROBE ->
                CompletableFuture.completedFuture(response.setKnowsQueue(topicsWithQueues.contains(topic.id())));
            case APPEND -> append(decode(partition, request.getAppend())).thenApply(response::setAppended);
            case CLUSTER_ID, REQUEST_NOT_SET -> throw new IllegalArgumentException("unknown kind of request");
        };
    }

    private static ShareKey key(PeerQueueRequest request, PartitionId partition) {
        return new ShareKey(new GroupId(request.getGroup()), partition);
    }

    private CompletableFuture<PeerQueueResponse.Results> acknowledge(ShareKey key, PeerQueueRequest.Acknowledge request)
            throws RejectedException {
        List<Acknowledgement> outcomes = new ArrayList<>(request.getAcksCount());
        for (RecordAck ack : request.getAcksList()) {
            outcomes.add(AckMessages.decode(key.group(), ack));
        }
        return shares.acknowledge(key, outcomes)
                .thenApplyAsync(
                        results -> {
                            var response = PeerQueueResponse.Results.newBuilder();
                            results.forEach(result -> response.addResults(AckMessages.encode(key.group(), result)));
                            return response.build();
                        },
                        executor);
    }

    private CompletableFuture<ShareFigures> describe(ShareKey key, PeerQueueRequest.Describe request) {
        if (request.getEndWatches()) {
            watches.forEach((watch, watched) -> {
                if (watched.equals(key)) {
                    watch.run();
                }
            });
        }
        return shares.figures(key);
    }

    private CompletableFuture<Boolean> watch(ShareKey key) {
        CompletableFuture<Boolean> available = new CompletableFuture<>();
        Runnable wakeUp = () -> available.complete(true);
        Subscription subscription = shares.awaitAvailable(key, 1, wakeUp);
        watches.put(wakeUp, key);
        return available
                .completeOnTimeout(false, WATCH_SECONDS, TimeUnit.SECONDS)
                .whenComplete((woken, problem) -> {
                    watches.remove(wakeUp);
                    subscription.close();
                });
    }

    private static AppendRequest decode(PartitionId partition, PeerQueueRequest.Append append)
            throws RejectedException {
        ByteBuffer bytes = SharedBytes.buffer(append.getBatch());
        return new AppendRequest(
                        partition,
                        BatchIntake.validate(bytes, partition, TopicConfig.MAX_MESSAGE_BYTES_LIMIT),
                        BatchIntake.acks(append.getAcksValue()),
                        append.hasExpectedLogEnd() ? OptionalLong.of(append.getExpectedLogEnd()) : OptionalLong.empty(),
                        BatchIntake.timeoutMillis(append.getTimeoutMillis()))
                .withPartitionCount(append.hasPartitionCount() ? append.getPartitionCount() : KeyClaim.UNSTATED);
    }

    private static PeerQueueResponse.Figures encode(ShareFigures figures) {
        return PeerQueueResponse.Figures.newBuilder()
                .setStartOffset(figures.startOffset())
                .setBacklog(figures.backlog())
                .setInFlight(figures.inFlight())
                .setScheduled(figures.scheduled())
                .setOldestDueAgeMillis(figures.oldestDueAgeMillis())
                .setDeadLetters(figures.deadLetters())
                .setDropped(figures.dropped())
                .setExpired(figures.expired())
                .setStalled(figures.stalled())
                .setAttempts(figures.diagnosis().attempts())
                .setLastError(figures.diagnosis().lastError())
                .setLastReceiveMillis(figures.diagnosis().lastReceiveMillis())
                .setWaitingWorkers(figures.diagnosis().waitingWorkers())
                .setProblem(figures.diagnosis().problem())
                .setLongestDelayMillis(figures.diagnosis().longestDelayMillis())
                .setMinRetentionMillis(figures.diagnosis().minRetentionMillis())
                .build();
    }

    private static UnfinishedJobs encode(List<UnfinishedJob> jobs) {
        var message = UnfinishedJobs.newBuilder();
        jobs.forEach(job -> message.addJobsBuilder()
                .setOffset(job.offset())
                .setState(JobState.valueOf("JOB_STATE_" + job.state()))
                .setAttempts(job.attempts())
                .setLastError(GroupText.shortened(job.lastError(), MAX_ERROR_BYTES))
                .setDueMillis(job.dueMillis()));
        return message.build();
    }

    private static PeerQueueResponse.Builder failed(Failure failure) {
        return PeerQueueResponse.newBuilder().setProblem(QueueFailures.encode(failure));
    }
}
