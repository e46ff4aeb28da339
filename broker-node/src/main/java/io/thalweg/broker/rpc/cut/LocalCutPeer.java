package io.thalweg.broker.rpc.cut;

import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.group.CutMarks;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.CutLog;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.OwedMarker;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** This broker's part of a cut. It reads only from memory. Thread-safe. */
public final class LocalCutPeer implements CutPeer {
    private static final long MAX_COMMIT_WAIT_MILLIS = 2_000;
    private static final long COMMIT_POLL_MILLIS = 10;

    private final Supplier<ClusterImage> images;
    private final GroupCoordinators coordinators;
    private final PartitionAccess partitions;
    private final Barriers barriers;
    private final CutThread timer;
    private final CutThread worker;

    /**
     * @param timer the thread of the barriers
     * @param worker for work that grows with the number of partitions or offsets
     */
    public LocalCutPeer(
            Supplier<ClusterImage> images,
            GroupCoordinators coordinators,
            PartitionAccess partitions,
            Barriers barriers,
            CutThread timer,
            CutThread worker) {
        this.images = images;
        this.coordinators = coordinators;
        this.partitions = partitions;
        this.barriers = barriers;
        this.timer = timer;
        this.worker = worker;
    }

    @Override
    public CompletableFuture<AwaitBarrierResponse> awaitBarrier() {
        return barriers.await();
    }

    @Override
    public CompletableFuture<StepBarrierResponse> step(StepBarrierRequest request) {
        CompletableFuture<Map<Integer, List<CutMarks.Owed>>> results = switch (request.getStep()) {
            case STEP_PROBE -> coordinators.onMarks(true, marks -> Optional.of(List.of()));
            case STEP_MARK -> mark(request.getBarrier());
            case STEP_RELEASE -> release(request);
            case STEP_CANCEL, UNRECOGNIZED -> cancel(request.getBarrier());
        };
        return results.thenApply(shards -> {
            var response = StepBarrierResponse.newBuilder().addAllShards(shards.keySet());
            shards.values().stream()
                    .flatMap(List::stream)
                    .forEach(owed -> response.addOwedBuilder()
                            .setShard(owed.shard())
                            .setTransaction(CutMessages.transaction(owed.transaction())));
            return response.build();
        });
    }

    private CompletableFuture<Map<Integer, List<CutMarks.Owed>>> mark(long barrier) {
        timer.schedule(CutMarks.MAX_DEFERRAL_MILLIS, () -> cancel(barrier));
        return coordinators.onMarks(false, marks -> marks.mark(barrier));
    }

    private CompletableFuture<Map<Integer, List<CutMarks.Owed>>> release(StepBarrierRequest request) {
        Map<Integer, Set<Owner>> owed = new HashMap<>();
        for (OwedMarker marker : request.getOwedList()) {
            owed.computeIfAbsent(marker.getShard(), shard -> new HashSet<>())
                    .add(CutMessages.owner(marker.getTransaction()));
        }
        return coordinators.onMarks(
                false, marks -> marks.release(request.getBarrier(), owed) ? Optional.of(List.of()) : Optional.empty());
    }

    private CompletableFuture<Map<Integer, List<CutMarks.Owed>>> cancel(long barrier) {
        return coordinators.onMarks(false, marks -> {
            marks.cancel(barrier);
            return Optional.empty();
        });
    }

    @Override
    public CompletableFuture<ReportLogsResponse> logs(ReportLogsRequest request) {
        return CompletableFuture.supplyAsync(() -> led(request), worker).thenCompose(led -> {
            var response = ReportLogsResponse.newBuilder();
            if (request.getAwaitCommit()) {
                return addCommitted(led, response, worker.steadyMillis() + MAX_COMMIT_WAIT_MILLIS);
            }
            led.forEach(positions -> response.addLogs(log(positions)));
            return CompletableFuture.completedFuture(response.build());
        });
    }

    private List<PartitionPositions> led(ReportLogsRequest request) {
        ClusterImage image = images.get();
        return CutMessages.topics(request.getTopicIdsList()).stream()
                .map(image::topic)
                .filter(Objects::nonNull)
                .flatMap(topic -> Rounds.partitions(image, topic).stream())
                .flatMap(partition -> positions(partition.id()).stream())
                .toList();
    }

    private Optional<PartitionPositions> positions(PartitionId id) {
        return partitions.positions(id) instanceof Outcome.Found<PartitionPositions> found
                ? Optional.of(found.value()).filter(now -> now.leading() && now.epochCommitted() && now.leased())
                : Optional.empty();
    }

    /** Adds each log once its end is committed. Only then are all transactions below the end listed or ended. */
    private CompletableFuture<ReportLogsResponse> addCommitted(
            List<PartitionPositions> ends, ReportLogsResponse.Builder response, long deadlineMillis) {
        List<PartitionPositions> uncommitted = new ArrayList<>();
        Set<Owner> open = new LinkedHashSet<>();
        for (PartitionPositions end : ends) {
            boolean committed = isCommitted(end);
            List<OpenTransaction> transactions = partitions.openTransactions(end.partition());
            // The second check shows that the list is still that of the leader.
            if (committed && isCommitted(end)) {
                response.addLogs(log(end));
                transactions.forEach(each -> open.add(new Owner(each.producerId(), each.number())));
            } else {
                uncommitted.add(end);
            }
        }
        open.forEach(transaction -> response.addOpen(CutMessages.transaction(transaction)));
        if (uncommitted.isEmpty() || worker.steadyMillis() >= deadlineMillis) {
            return CompletableFuture.completedFuture(response.build());
        }
        return CompletableFuture.allOf()
                .thenComposeAsync(
                        due -> addCommitted(uncommitted, response, deadlineMillis),
                        task -> worker.schedule(COMMIT_POLL_MILLIS, task));
    }

    private boolean isCommitted(PartitionPositions end) {
        return positions(end.partition())
                .filter(now -> now.leaderEpoch() == end.leaderEpoch() && now.highWatermark() >= end.logEnd())
                .isPresent();
    }

    private static CutLog log(PartitionPositions positions) {
        return CutLog.newBuilder()
                .setTopicId(CutMessages.bytes(positions.partition().topic()))
                .setPartition(positions.partition().index())
                .setStart(positions.logStart())
                .setStable(positions.lastStableOffset())
                .setEnd(positions.logEnd())
                .setLeaderEpoch(positions.leaderEpoch())
                .build();
    }

    @Override
    public CompletableFuture<ReportMarksResponse> marks(ReportMarksRequest request) {
        ListCutOffsetsRequest page = request.getPage();
        Set<TopicId> topics = CutMessages.topics(page.getTopicIdsList());
        Map<Integer, List<Owner>> open = request.getOpenList().stream()
                .map(CutMessages::owner)
                .collect(Collectors.groupingBy(owner -> TransactionNumbers.shard(owner.number())));
        return coordinators
                .onMarks(true, marks -> marks.read(page.getBarrier(), topics, open))
                .thenApplyAsync(
                        reports -> {
                            var response = ReportMarksResponse.newBuilder()
                                    .setMetadataIndex(images.get().index())
                                    .setOffsets(OffsetPages.of(reports.values(), page));
                            reports.forEach((shard, report) -> {
                                response.putLeaderEpochs(shard, report.leaderEpoch());
                                report.excluded()
                                        .forEach(owner -> response.addExcluded(CutMessages.transaction(owner)));
                            });
                            reports.values().stream()
                                    .flatMap(report -> report.transactional().stream())
                                    .distinct()
                                    .forEach(topic -> response.addTransactionalTopicIds(CutMessages.bytes(topic)));
                            return response.build();
                        },
                        worker);
    }
}
