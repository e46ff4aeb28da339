package io.thalweg.broker.rpc.cut;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.CutLog;
import io.thalweg.proto.v1.CutOffset;
import io.thalweg.proto.v1.CutOffsetPage;
import io.thalweg.proto.v1.CutTransaction;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Takes one cut for one caller, or reads one further page of its offsets. The order of the rounds in {@link #take} is
 * explained in docs/design/copies.md#cuts. Never blocks; all steps run on one thread.
 */
public final class CutCensus {
    /**
     * What the caller may learn.
     *
     * @param readable those of the requested topics that exist, all of which the caller may read
     */
    public record Scope(List<ByteString> readable, Predicate<String> groups, Predicate<String> topics) {}

    private final ImageView view;
    private final Function<ClusterImage, Map<BrokerId, CutPeer>> directory;
    private final CutThread thread;
    private final Scope scope;
    private final ClusterImage image;
    private final Map<BrokerId, CutPeer> peers;

    private final TakeCutResponse.Builder cut = TakeCutResponse.newBuilder();
    private final Map<PartitionId, CutLog> before = new HashMap<>();
    private final Map<PartitionId, CutLog> after = new HashMap<>();
    private final Set<CutTransaction> open = new LinkedHashSet<>();
    private boolean partial;

    /** @param directory returns the brokers that may lead a partition */
    public CutCensus(
            ImageView view, Function<ClusterImage, Map<BrokerId, CutPeer>> directory, CutThread thread, Scope scope) {
        this.view = view;
        this.directory = directory;
        this.thread = thread;
        this.scope = scope;
        this.image = view.image();
        this.peers = directory.apply(image);
    }

    public CompletableFuture<TakeCutResponse> take(TakeCutRequest request) {
        return CompletableFuture.allOf().thenComposeAsync(started -> runRounds(request), thread);
    }

    private CompletableFuture<TakeCutResponse> runRounds(TakeCutRequest request) {
        partial = request.getPartial();
        if (request.getLogsOnly()) {
            return readOnlyLogs(request);
        }
        return readLogs(false, before)
                .thenCompose(done -> awaitBarrier())
                .thenCompose(done -> readLogs(true, after))
                .thenCompose(done -> readMarks(firstPage(cut.getBarrier())))
                .thenCompose(marks -> newestImage(marks).thenCompose(newest -> {
                    checkCoordinators(newest, marks);
                    addTopics(newest, CutMessages.topics(request.getTopicIdsList()));
                    marks.forEach(report -> cut.addAllExcluded(report.getExcludedList()));
                    addPlainTopics(marks);
                    return visiblePage(cut.getBarrier(), marks);
                }))
                .thenApply(page -> cut.setOffsets(page).build());
    }

    private CompletableFuture<TakeCutResponse> readOnlyLogs(TakeCutRequest request) {
        cut.setTimeMillis(thread.wallMillis());
        return readLogs(false, before).thenCompose(_ -> readLogs(true, after)).thenApply(_ -> {
            addTopics(view.image(), CutMessages.topics(request.getTopicIdsList()));
            return cut.addAllExcluded(open).build();
        });
    }

    private void addPlainTopics(Collection<ReportMarksResponse> marks) {
        if (image.counters().featureLevel() >= FeatureLevel.TRANSACTIONAL_TOPICS) {
            Set<ByteString> plain = new LinkedHashSet<>(scope.readable());
            marks.forEach(report -> report.getTransactionalTopicIdsList().forEach(plain::remove));
            cut.addAllPlainTopicIds(plain);
        }
    }

    public CompletableFuture<CutOffsetPage> offsetsAfter(long barrier, CutOffset last) {
        return CompletableFuture.allOf()
                .thenComposeAsync(
                        started -> readMarks(firstPage(barrier).setAfter(last))
                                .thenCompose(marks -> visiblePage(barrier, marks)),
                        thread);
    }

    private CompletableFuture<Void> readLogs(boolean awaitCommit, Map<PartitionId, CutLog> into) {
        var request = ReportLogsRequest.newBuilder()
                .addAllTopicIds(scope.readable())
                .setAwaitCommit(awaitCommit)
                .build();
        return Rounds.ask(thread, peers, Rounds.TIMEOUT_MILLIS, peer -> peer.logs(request))
                .thenAccept(reports -> {
                    for (ReportLogsResponse report : reports.values()) {
                        open.addAll(report.getOpenList());
                        report.getLogsList()
                                .forEach(log -> into.put(
                                        new PartitionId(CutMessages.topic(log.getTopicId()), log.getPartition()), log));
                    }
                    for (TopicId id : CutMessages.topics(scope.readable())) {
                        Topic topic = image.topic(id);
                        if (topic != null) {
                            Rounds.partitions(image, topic).forEach(partition -> currentLog(into, topic, partition));
                        }
                    }
                });
    }

    /** Empty if a partial cut omits the log. */
    private Optional<CutLog> currentLog(Map<PartitionId, CutLog> logs, Topic topic, Partition partition) {
        Optional<CutLog> log = Optional.ofNullable(logs.get(partition.id()))
                .filter(each -> each.getLeaderEpoch() >= partition.leaderEpoch().value());
        if (log.isEmpty() && !partial) {
            throw Rounds.unavailable("partition " + topic.name() + "-"
                    + partition.id().index() + " has no established leader, or cannot commit its records");
        }
        return log;
    }

    /** Without coordinators, there are no transactions and no offsets. */
    private CompletableFuture<Void> awaitBarrier() {
        List<Partition> shards = Rounds.shards(image);
        if (shards.isEmpty()) {
            cut.setTimeMillis(thread.wallMillis());
            return CompletableFuture.allOf();
        }
        BrokerId leader = shards.get(0).leader();
        CutPeer driver = leader == null ? null : peers.get(leader);
        if (leader == null || driver == null) {
            throw Rounds.unavailable("coordinator partition 0 has no leader");
        }
        return Rounds.ask(thread, Map.of(leader, driver), Barriers.MAX_WAIT_MILLIS, CutPeer::awaitBarrier)
                .thenAccept(responses -> {
                    AwaitBarrierResponse barrier = responses.values().iterator().next();
                    if (!barrier.getFailure().isEmpty()) {
                        throw Rounds.failure(barrier.getFailure());
                    }
                    cut.setBarrier(barrier.getBarrier()).setTimeMillis(barrier.getTimeMillis());
                });
    }

    private ListCutOffsetsRequest.Builder firstPage(long barrier) {
        return ListCutOffsetsRequest.newBuilder().setBarrier(barrier).addAllTopicIds(scope.readable());
    }

    private CompletableFuture<Collection<ReportMarksResponse>> readMarks(ListCutOffsetsRequest.Builder page) {
        var request =
                ReportMarksRequest.newBuilder().setPage(page).addAllOpen(open).build();
        return Rounds.ask(thread, peers, Rounds.TIMEOUT_MILLIS, peer -> peer.marks(request))
                .thenApply(reports -> {
                    Rounds.requireShards(
                            image,
                            reports.values().stream().flatMap(report -> report.getLeaderEpochsMap().keySet().stream()),
                            "has changed its leader, or has discarded the cut");
                    return reports.values();
                });
    }

    /** An image with every topic and leader that any broker has acted on. This costs no entry in the metadata log. */
    private CompletableFuture<ClusterImage> newestImage(Collection<ReportMarksResponse> marks) {
        CompletableFuture<ClusterImage> newest = view.atLeast(marks.stream()
                .mapToLong(ReportMarksResponse::getMetadataIndex)
                .max()
                .orElseThrow());
        if (!newest.isDone()) {
            thread.schedule(
                    Rounds.TIMEOUT_MILLIS,
                    () -> newest.completeExceptionally(Rounds.unavailable("this broker's metadata is outdated")));
        }
        return newest.thenApplyAsync(Function.identity(), thread);
    }

    private void checkCoordinators(ClusterImage newest, Collection<ReportMarksResponse> marks) {
        if (!peers.keySet().containsAll(directory.apply(newest).keySet())) {
            throw Rounds.unavailable("a broker has just joined");
        }
        Map<Integer, Long> epochs = new HashMap<>();
        marks.forEach(report -> epochs.putAll(report.getLeaderEpochsMap()));
        for (Partition shard : Rounds.shards(newest)) {
            if (epochs.getOrDefault(shard.id().index(), -1L)
                    < shard.leaderEpoch().value()) {
                throw Rounds.unavailable("coordinator partition " + shard.id().index() + " has a new leader");
            }
        }
    }

    private void addTopics(ClusterImage newest, Set<TopicId> requested) {
        Set<TopicId> readable = CutMessages.topics(scope.readable());
        for (Topic topic : newest.topics()) {
            if (!topic.hidden() && scope.topics().test(topic.name())) {
                cut.addTopicsBuilder().setTopic(topic.name()).setTopicId(CutMessages.bytes(topic.id()));
            }
            if (readable.contains(topic.id())) {
                for (Partition partition : Rounds.partitions(newest, topic)) {
                    currentLog(after, topic, partition)
                            .flatMap(last -> currentLog(before, topic, partition)
                                    .map(first -> last.toBuilder().setStable(first.getStable())))
                            .ifPresent(cut::addLogs);
                }
            } else if (requested.contains(topic.id())) {
                throw Rounds.unavailable("a topic has just been created");
            }
        }
    }

    /** Skips pages without a visible group, because the caller could not name their last entry. */
    private CompletableFuture<CutOffsetPage> visiblePage(long barrier, Collection<ReportMarksResponse> marks) {
        CutOffsetPage all = OffsetPages.merge(
                marks.stream().map(ReportMarksResponse::getOffsets).toList());
        List<CutOffset> visible = all.getOffsetsList().stream()
                .filter(entry -> scope.groups().test(entry.getGroup()))
                .toList();
        return visible.isEmpty() && all.getMore()
                ? offsetsAfter(barrier, OffsetPages.last(all))
                : CompletableFuture.completedFuture(CutOffsetPage.newBuilder()
                        .addAllOffsets(visible)
                        .setMore(all.getMore())
                        .build());
    }
}
