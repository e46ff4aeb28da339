package io.thalweg.broker.simulation.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.cut.Barriers;
import io.thalweg.broker.rpc.cut.CutCensus;
import io.thalweg.broker.rpc.cut.CutPeer;
import io.thalweg.broker.rpc.cut.LocalCutPeer;
import io.thalweg.broker.runtime.access.FakePartitionAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.SimCutThread;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.AwaitBarrierResponse;
import io.thalweg.proto.v1.CutOffset;
import io.thalweg.proto.v1.CutOffsetPage;
import io.thalweg.proto.v1.ReportLogsRequest;
import io.thalweg.proto.v1.ReportLogsResponse;
import io.thalweg.proto.v1.ReportMarksRequest;
import io.thalweg.proto.v1.ReportMarksResponse;
import io.thalweg.proto.v1.StepBarrierRequest;
import io.thalweg.proto.v1.StepBarrierRequest.Step;
import io.thalweg.proto.v1.StepBarrierResponse;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import io.thalweg.proto.v1.TopicPartitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What cuts cost, and when they fail: two brokers with one coordinator partition each, in virtual time. */
final class CutCostTest {
    private static final TopicId TOPIC = new TopicId(new UUID(0, 7));
    private static final List<ByteString> TOPICS = List.of(ByteString.copyFrom(TOPIC.toBytes()));
    private static final int PARTITIONS = 100;

    private final SimClock clock = new SimClock(1, false);
    private final SimCluster cluster = new SimCluster(clock);
    private final SimCutThread thread = new SimCutThread(clock);
    private final Peer first = new Peer(0);
    private final Peer second = new Peer(1);
    private final Map<BrokerId, CutPeer> peers = Map.of(new BrokerId(1), first, new BrokerId(2), second);
    private final Barriers barriers = new Barriers(cluster.topics::image, image -> peers, thread, clock::now);
    private final ImageView view;

    CutCostTest() {
        cluster.topics.apply(SimTopics.creation(TOPIC, "orders", PARTITIONS, Map.of()));
        cluster.run(2, 0, List.of());
        cluster.runFor(5_000);
        view = new ImageView(cluster.topics.image());
    }

    @Test
    void shouldWriteNothingAndCallEachBrokerSixTimes() {
        List<RecordBatch> written = new ArrayList<>();
        cluster.shards.forEach(shard -> shard.observe(written::add));

        assertThat(await(take()).getLogsCount()).isEqualTo(PARTITIONS);

        cluster.runFor(20_000);
        assertThat(written).isEmpty();
        assertThat(second.calls).containsExactly("logs", "STEP_PROBE", "STEP_MARK", "STEP_RELEASE", "logs", "marks");
    }

    @Test
    void shouldShareFourBarriersPerSecondAmongAllCallers() {
        assertThat(takeFor(2_000)).allSatisfy(this::await);
        assertThat(Collections.frequency(first.calls, "STEP_MARK")).isBetween(8, 9);
    }

    @Test
    void shouldDeferNothingWhileABrokerHangs() {
        second.lost = Step.STEP_PROBE;

        assertThatThrownBy(() -> await(take())).hasMessageContaining("broker 2 did not respond");
        assertThat(first.calls).doesNotContain("STEP_MARK");
    }

    @Test
    void shouldFailTheCutInsteadOfCommitsWhenABrokerHangsInABarrier() {
        second.lost = Step.STEP_MARK;
        CompletableFuture<TakeCutResponse> cut = take();
        cluster.runFor(1);
        long startMillis = clock.now();
        String group = IntStream.range(0, 100)
                .mapToObj(number -> "g" + number)
                .filter(name -> new GroupId(name).coordinatorPartition(2) == 0)
                .findFirst()
                .orElseThrow();

        assertThat(await(commit(group, 1, "")) - startMillis).isBetween(190L, 200L);

        assertThatThrownBy(() -> await(cut)).hasMessageContaining("broker 2 did not respond");
        second.lost = null;
        List<CompletableFuture<TakeCutResponse>> later = takeFor(1_500);
        assertThat(first.calls).as("the pause after a long barrier").containsOnlyOnce("STEP_MARK");
        later.forEach(this::await);
    }

    @Test
    void shouldPageTheVisibleOffsetsAsOfTheBarrier() {
        List<String> groups = List.of("a", "b", "hidden-1", "hidden-2", "hidden-3", "x", "y");
        groups.forEach(group -> await(commit(group, 1, "m".repeat(4_000))));
        TakeCutResponse cut = await(take());
        groups.forEach(group -> await(commit(group, 2, "")));

        List<CutOffset> all = new ArrayList<>(cut.getOffsets().getOffsetsList());
        CutOffsetPage page = cut.getOffsets();
        for (int pages = 1; page.getMore(); pages++) {
            assertThat(pages).isLessThan(6);
            assertThat(page.getSerializedSize()).isLessThan(520 << 10);
            page = await(census().offsetsAfter(cut.getBarrier(), all.get(all.size() - 1)));
            all.addAll(page.getOffsetsList());
        }

        assertThat(cut.getOffsets().getMore()).isTrue();
        assertThat(all)
                .hasSize(4 * PARTITIONS)
                .doesNotHaveDuplicates()
                .allMatch(each -> each.getOffset().getOffset() == 1);
        assertThat(all).extracting(CutOffset::getGroup).containsOnly("a", "b", "x", "y");
    }

    @Test
    void shouldKeepOnlyAFewRecentMarks() {
        await(commit("a", 1, ""));
        TakeCutResponse displaced = await(take());
        takeFor(2_000);
        assertDiscarded(displaced);

        TakeCutResponse idle = await(take());
        cluster.runFor(11_000);
        assertDiscarded(idle);
    }

    @Test
    void shouldRejectADeposedLeaderThatStillTrustsItsLease() {
        second.coordinatorEpoch = 0;
        assertThatThrownBy(() -> await(take())).hasMessageContaining("coordinator partition 1 has a new leader");

        second.logEpoch = 0;
        assertThatThrownBy(() -> await(take())).hasMessageContaining("orders-1 has no established leader");
    }

    @Test
    void shouldOmitOnlyTheUnavailableLogsFromAPartialCut() {
        second.logEpoch = 0;
        var request = TakeCutRequest.newBuilder().addAllTopicIds(TOPICS).setPartial(true);

        assertThat(await(census().take(request.build())).getLogsList())
                .hasSize(PARTITIONS / 2)
                .allMatch(log -> log.getPartition() % 2 == 0);
    }

    @Test
    void shouldListATopicThatOnlyAnotherBrokerKnowsYet() {
        cluster.topics.apply(SimTopics.creation(new TopicId(new UUID(0, 8)), "new", 1, Map.of()));
        ClusterImage next = cluster.topics.image();
        clock.in(500, () -> view.publish(next, ImageChanges.all(next.index())));

        assertThat(await(take()).getTopicsList())
                .extracting(TopicPartitions::getTopic)
                .containsOnly("orders", "new");
    }

    private void assertDiscarded(TakeCutResponse cut) {
        assertThatThrownBy(() -> await(
                        census().offsetsAfter(cut.getBarrier(), cut.getOffsets().getOffsets(0))))
                .hasMessageContaining("has discarded the cut");
    }

    private CutCensus census() {
        return new CutCensus(
                view,
                image -> peers,
                thread,
                new CutCensus.Scope(TOPICS, group -> !group.startsWith("hidden"), topic -> true));
    }

    private CompletableFuture<TakeCutResponse> take() {
        return census().take(TakeCutRequest.newBuilder().addAllTopicIds(TOPICS).build());
    }

    private List<CompletableFuture<TakeCutResponse>> takeFor(long millis) {
        List<CompletableFuture<TakeCutResponse>> cuts = new ArrayList<>();
        for (long passed = 0; passed < millis; passed += 50) {
            cuts.add(take());
            cluster.runFor(50);
        }
        return cuts;
    }

    /** Commits an offset in all partitions, and returns the time of the response. */
    private CompletableFuture<Long> commit(String name, long offset, String metadata) {
        var group = new GroupId(name);
        Map<PartitionId, CommittedOffset> offsets = new HashMap<>();
        IntStream.range(0, PARTITIONS)
                .forEach(
                        index -> offsets.put(new PartitionId(TOPIC, index), new CommittedOffset(offset, -1, metadata)));
        var responded = new CompletableFuture<Long>();
        CoordinatorProcess process =
                cluster.shards.get(group.coordinatorPartition(2)).leader();
        process.groups.reset(
                group,
                offsets,
                null,
                process.listener("reset", done -> responded.complete(clock.now()), refusal -> {}));
        return responded;
    }

    private <T> T await(CompletableFuture<T> call) {
        cluster.await("L6", () -> "no response", 10_000, call::isDone);
        return call.join();
    }

    private final class Peer extends FakePartitionAccess implements CutPeer {
        final List<String> calls = new ArrayList<>();

        @Nullable
        Step lost;

        long coordinatorEpoch = 100;
        long logEpoch = 100;
        private final int index;

        Peer(int index) {
            this.index = index;
        }

        private CutPeer local(String call) {
            calls.add(call);
            return new LocalCutPeer(
                    cluster.topics::image, cluster.shards.get(index).leader().groups, this, barriers, thread, thread);
        }

        @Override
        public CompletableFuture<AwaitBarrierResponse> awaitBarrier() {
            return local("barrier").awaitBarrier();
        }

        @Override
        public CompletableFuture<StepBarrierResponse> step(StepBarrierRequest request) {
            return request.getStep() == lost
                    ? new CompletableFuture<>()
                    : local(request.getStep().name()).step(request);
        }

        @Override
        public CompletableFuture<ReportLogsResponse> logs(ReportLogsRequest request) {
            return local("logs").logs(request);
        }

        @Override
        public CompletableFuture<ReportMarksResponse> marks(ReportMarksRequest request) {
            return local("marks")
                    .marks(request)
                    .thenApply(report -> report.containsLeaderEpochs(index)
                            ? report.toBuilder()
                                    .putLeaderEpochs(index, coordinatorEpoch)
                                    .build()
                            : report);
        }

        @Override
        public Outcome<PartitionPositions> positions(PartitionId id) {
            return new Outcome.Found<>(
                    new PartitionPositions(id, id.index() % 2 == index, logEpoch, 0, 0, 0, 0, true, true));
        }

        @Override
        public List<OpenTransaction> openTransactions(PartitionId id) {
            return List.of();
        }
    }
}
