package io.thalweg.broker.simulation.transaction;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.cut.Barriers;
import io.thalweg.broker.rpc.cut.CutCensus;
import io.thalweg.broker.rpc.cut.CutPeer;
import io.thalweg.broker.rpc.cut.LocalCutPeer;
import io.thalweg.broker.runtime.access.FakePartitionAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.simulation.SimCutThread;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierResponse;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Two callers take cuts with the production code. Each of two brokers stands for the leaders of one coordinator
 * partition and one output partition. Messages between them are delayed, reordered and lost, and some reach a deposed
 * coordinator. When the faults have ended, a cut must succeed.
 */
final class CutWorkload implements Workload {
    private static final TakeCutRequest REQUEST = TakeCutRequest.newBuilder()
            .addTopicIds(ByteString.copyFrom(World.OUTPUT_TOPIC.toBytes()))
            .addTopicIds(ByteString.copyFrom(World.INPUT.topic().toBytes()))
            .build();

    private final World world;
    private final SimCluster cluster;
    private final List<Application> applications;
    private final SimCutThread thread;
    private final Map<BrokerId, CutPeer> peers = new TreeMap<>();
    private final Barriers barriers;
    private final List<TakeCutResponse> cuts = new ArrayList<>();
    /** In some runs, whole transactions fit between the marks of two coordinators. */
    private final long maxSkewMillis;

    private boolean coordinatorsLost;

    CutWorkload(World world, List<Application> applications) {
        this.world = world;
        this.cluster = world.cluster;
        this.applications = applications;
        thread = new SimCutThread(world.clock);
        barriers = new Barriers(cluster.topics::image, image -> peers, thread, world::nextId);
        maxSkewMillis = cluster.any(List.of(0, 100, 400));
        cluster.topics.apply(SimTopics.creation(World.OUTPUT_TOPIC, "output", World.PARTITIONS, Map.of()));
    }

    @Override
    public void start() {
        for (int index = 0; index < World.PARTITIONS; index++) {
            peers.put(new BrokerId(index + 1), new Peer(index));
        }
        takeLater();
        takeLater();
    }

    private void takeLater() {
        if (cluster.isFaulty()) {
            world.clock.in(world.clock.between(1, 400), () -> take(this::takeLater));
        }
    }

    private void take(Runnable next) {
        long requestedMillis = world.clock.now();
        var scope = new CutCensus.Scope(REQUEST.getTopicIdsList(), group -> true, topic -> true);
        var census = new CutCensus(new ImageView(cluster.topics.image()), image -> peers, thread, scope);
        cluster.expect(
                "cut",
                () -> true,
                census.take(REQUEST),
                cut -> {
                    if (cut.getTimeMillis() < requestedMillis) {
                        throw new Violation("C4", "a cut is older than its request");
                    }
                    cuts.add(cut);
                    next.run();
                },
                failure -> {
                    if (!(failure.getCause() instanceof RejectedException)) {
                        throw new IllegalStateException(failure);
                    }
                    cluster.reachIf(
                            String.valueOf(failure.getMessage()).contains("waited more"),
                            CutOracle.Reached.DEFERRAL_EXPIRED);
                    next.run();
                });
    }

    @Override
    public void heal() {}

    @Override
    public void finish() {
        int before = cuts.size();
        cluster.await("L4", () -> "no cut succeeds", 10_000, () -> {
            take(() -> {});
            return cuts.size() > before;
        });
        cuts.forEach(new CutOracle(world, applications)::check);
        takeCutOfLogs();
    }

    /** No barrier ends from here on. */
    private void takeCutOfLogs() {
        coordinatorsLost = true;
        var scope = new CutCensus.Scope(REQUEST.getTopicIdsList(), _ -> true, _ -> true);
        CompletableFuture<TakeCutResponse> cut = new CutCensus(
                        new ImageView(cluster.topics.image()), _ -> peers, thread, scope)
                .take(REQUEST.toBuilder().setLogsOnly(true).build());
        cluster.await("L4", () -> "no cut of the logs ends", 10_000, cut::isDone);
        if (cut.join().getLogsCount() != cuts.getLast().getLogsCount()
                || cut.join().getPlainTopicIdsCount() > 0) {
            throw new Violation("L4", "a cut without coordinators is " + cut.join());
        }
    }

    private final class Peer extends FakePartitionAccess implements CutPeer {
        private final int index;

        Peer(int index) {
            this.index = index;
        }

        @Override
        public CompletableFuture<AwaitBarrierResponse> awaitBarrier() {
            return coordinatorsLost ? new CompletableFuture<>() : call(CutPeer::awaitBarrier);
        }

        @Override
        public CompletableFuture<StepBarrierResponse> step(StepBarrierRequest request) {
            return call(local -> local.step(request));
        }

        @Override
        public CompletableFuture<ReportLogsResponse> logs(ReportLogsRequest request) {
            return call(local -> local.logs(request));
        }

        @Override
        public CompletableFuture<ReportMarksResponse> marks(ReportMarksRequest request) {
            // The epochs of a simulated log start at 0, and those in the image at its index.
            return call(local -> local.marks(request)).thenApply(report -> {
                var shifted = report.toBuilder();
                report.getLeaderEpochsMap()
                        .forEach((shard, epoch) -> shifted.putLeaderEpochs(
                                shard, epoch + cluster.topics.image().index()));
                return shifted.build();
            });
        }

        private <T> CompletableFuture<T> call(Function<CutPeer, CompletableFuture<T>> request) {
            var response = new CompletableFuture<T>();
            long skewMillis = cluster.isFaulty() && world.clock.chance(0.3) ? world.clock.between(0, maxSkewMillis) : 0;
            send(skewMillis, () -> {
                CoordinatorProcess process = cluster.shards.get(index).route();
                request.apply(new LocalCutPeer(cluster.topics::image, process.groups, this, barriers, thread, thread))
                        .whenComplete((value, failure) -> {
                            if (failure == null) {
                                send(0, () -> response.complete(value));
                            } else {
                                cluster.fail(new IllegalStateException(failure));
                            }
                        });
            });
            return response;
        }

        private void send(long extraMillis, Runnable delivery) {
            if (!world.messages.fails()) {
                world.clock.in(world.messages.delay() + extraMillis, delivery);
            }
        }

        @Override
        public Outcome<PartitionPositions> positions(PartitionId id) {
            ModelPartition led = world.partitions.get(index);
            return new Outcome.Found<>(
                    id.equals(led.id)
                            ? led.positions()
                            : new PartitionPositions(id, id.index() == index, Long.MAX_VALUE, 0, 0, 0, 0, true, true));
        }

        @Override
        public List<OpenTransaction> openTransactions(PartitionId id) {
            return id.equals(World.INPUT)
                    ? List.of()
                    : world.partitions.get(index).openTransactions();
        }
    }
}
