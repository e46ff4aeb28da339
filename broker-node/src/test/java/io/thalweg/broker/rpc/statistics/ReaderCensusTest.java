package io.thalweg.broker.rpc.statistics;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupState;
import io.thalweg.broker.group.PartitionOrder;
import io.thalweg.broker.group.SplitHolds;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.runtime.group.ShardReaders;
import io.thalweg.broker.runtime.group.undo.SavedOffsets;
import io.thalweg.broker.runtime.retention.ExpiringLog;
import io.thalweg.broker.runtime.retention.JobRetention;
import io.thalweg.broker.runtime.retention.ReaderHolds;
import io.thalweg.broker.runtime.retention.ReaderReport;
import io.thalweg.broker.runtime.retention.ReaderReport.Floors;
import io.thalweg.broker.runtime.retention.ReaderReport.Laggard;
import io.thalweg.broker.runtime.retention.ReaderReport.Marks;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One broker leads every partition, and coordinates every reader. */
final class ReaderCensusTest {
    private static final long NONE = ReaderReport.NO_READER;
    private static final long NOW = 1_800_000_000_000L;

    private final SimTopics metadata = new SimTopics(new SimClock(1, false), () -> 0);
    private final List<GroupDescription> groups = new ArrayList<>();
    private final List<ShareGroupDescription> queues = new ArrayList<>();
    private final List<SavedOffsets> saved = new ArrayList<>();
    private final ReaderCensus census =
            new ReaderCensus(metadata::image, _ -> new RetentionReports(this::report, () -> Long.MAX_VALUE));
    private long calls;
    private long wireBytes;
    private long offsetReads;
    private long storeReads;

    @Test
    void shouldHoldThePartitionsInWhichAReaderOfTheTopicHasNoOffset() {
        List<PartitionId> orders = create("orders", 2, Map.of());
        List<PartitionId> jobs = create("jobs", 1, Map.of());
        addGroup("billing", orders.subList(0, 1), 7);
        addGroup("audit", orders, 9);
        queues.add(
                new ShareGroupDescription(new GroupId("mailer"), 1, Map.of(), List.of(), Map.of(jobs.getFirst(), 3L)));
        queues.add(new ShareGroupDescription(new GroupId("idle"), 1, Map.of(), List.of(), Map.of(jobs.getFirst(), 2L)));

        ReaderReport report = census.ask(List.of(
                        new Marks(orders.get(0), 0, 0),
                        new Marks(orders.get(1), 0, 5),
                        new Marks(jobs.getFirst(), 0, 5)))
                .join();

        assertThat(report.floors())
                .isEqualTo(Map.of(
                        orders.get(0),
                        new Floors(7, 7, NONE),
                        orders.get(1),
                        new Floors(0, 9, NONE),
                        jobs.getFirst(),
                        new Floors(3, NONE, 2)));
        assertThat(report.laggards())
                .containsExactly(
                        new Laggard("billing", false, orders.get(1), -1),
                        new Laggard("mailer", true, jobs.getFirst(), 3));
    }

    @Test
    void shouldHoldTheRecordsAndJobsToWhichAnUndoCanMoveAReaderBack() {
        List<PartitionId> orders = create("orders", 3, Map.of());
        List<Marks> marks = orders.stream().map(id -> new Marks(id, 0, 0)).toList();
        addGroup("billing", orders, 90);
        saved.add(new SavedOffsets(false, false, Map.of(orders.get(0), 7L)));
        saved.add(new SavedOffsets(true, false, Map.of(orders.get(1), 3L)));

        assertThat(orders.stream().map(census.ask(marks).join().floors()::get))
                .containsExactly(new Floors(7, 90, NONE), new Floors(3, 90, 3, 3), new Floors(90, 90, NONE));

        saved.add(new SavedOffsets(false, true, Map.of(orders.get(0), 50L)));
        assertThat(census.ask(marks).join().floors()).containsEntry(orders.get(2), new Floors(0, 90, NONE));
    }

    @Test
    void shouldKeepTheJobsThatAQueueHasSkippedUntilItsEntryEnds() {
        PartitionId id = create("jobs", 1, Map.of()).getFirst();
        var led = List.of(new ReaderHolds.Led(requireNonNull(metadata.image().partition(id)), "jobs-0", 0, 0));
        var jobs = new JobRetention();
        jobs.holds().connect(census, true);
        saved.add(new SavedOffsets(true, false, Map.of(id, 3L)));

        jobs.holds().accept(jobs.holds().ask(led, NOW).join(), NOW);
        assertThat(jobs.find(id).join().overlaps(0, 3)).isFalse();
        assertThat(jobs.find(id).join().overlaps(3, 4)).isTrue();

        saved.clear();
        jobs.holds().accept(jobs.holds().ask(led, NOW).join(), NOW);
        assertThat(jobs.find(id).join().overlaps(3, 4)).isFalse();
    }

    @Test
    void shouldHoldDeadLettersUntilTheyAreResolved() {
        List<PartitionId> letters = create("orders.dead", 1, Map.of(TopicConfig.DEAD_LETTERS, "true"));
        List<Marks> marks = List.of(new Marks(letters.getFirst(), 0, 0));
        addGroup("monitor", letters, 9);
        assertThat(census.ask(marks).join().floors().values()).containsExactly(new Floors(0, 9, NONE));

        addGroup("orders.dead.resolved", letters, 4);
        assertThat(census.ask(marks).join().floors().values()).containsExactly(new Floors(4, 4, NONE));
    }

    /** Each group reads one topic of ten partitions, and holds one of the two expired batches in each. */
    @Test
    void shouldCostOneCallAndAFewBytesAndReadsPerPartitionAtTenThousandPartitionsAndGroups() {
        var memory = new MemoryLogStore();
        var store = (LogStore) Proxy.newProxyInstance(
                LogStore.class.getClassLoader(), new Class<?>[] {LogStore.class}, (_, method, arguments) -> {
                    storeReads += method.getName().equals("write") ? 0 : 1;
                    return method.invoke(memory, arguments);
                });
        List<ExpiringLog> logs = new ArrayList<>();
        for (int topic = 0; topic < 1_000; topic++) {
            List<PartitionId> partitions = create("topic-" + topic, 10, Map.of());
            partitions.forEach(id -> logs.add(
                    new ExpiringLog(store, requireNonNull(metadata.image().partition(id)))));
            IntStream.range(0, 10).forEach(_ -> addGroup("group-" + groups.size(), partitions, 1));
        }
        logs.forEach(log -> IntStream.range(0, 2)
                .forEach(_ -> log.append(1, NOW - Duration.ofDays(8).toMillis())));
        var holds = new ReaderHolds();
        holds.connect(census, true);

        for (int pass = 0; pass < 2; pass++) {
            calls = wireBytes = offsetReads = storeReads = 0;
            holds.accept(
                    holds.ask(logs.stream().map(ExpiringLog::led).toList(), NOW).join(), NOW);
            logs.forEach(log -> log.expire(holds, TopicConfig.DEFAULT, NOW));
        }

        System.out.printf(
                "%d calls, %d bytes, %d offsets read, %d store reads%n", calls, wireBytes, offsetReads, storeReads);
        assertThat(logs).hasSize(10_000).allMatch(log -> log.start == 1);
        assertThat(groups).hasSize(10_000);
        assertThat(calls).isOne();
        assertThat(wireBytes).isLessThan(8 * 10_000);
        assertThat(offsetReads).isEqualTo(100_000);
        assertThat(storeReads).isLessThanOrEqualTo(8 * 10_000);
        assertThat(holds.warnings()).hasSize(11);
    }

    private CompletableFuture<ReportReadersResponse> report(ReportReadersRequest request) {
        var shard = new ShardReaders(groups, queues, Set.of(new GroupId("idle")), saved);
        ReportReadersResponse response = ReaderFloors.of(Map.of(0, shard), metadata.image(), request);
        calls++;
        wireBytes += request.getSerializedSize() + response.getSerializedSize();
        return CompletableFuture.completedFuture(response);
    }

    private List<PartitionId> create(String name, int partitions, Map<String, String> settings) {
        var id = new TopicId(new UUID(5, metadata.image().index()));
        metadata.apply(SimTopics.creation(id, name, partitions, settings));
        return IntStream.range(0, partitions)
                .mapToObj(index -> new PartitionId(id, index))
                .toList();
    }

    private void addGroup(String name, List<PartitionId> partitions, long offset) {
        var offsets = new TreeMap<PartitionId, CommittedOffset>(PartitionOrder.BY_TOPIC_AND_INDEX) {
            @Override
            public void forEach(BiConsumer<? super PartitionId, ? super CommittedOffset> action) {
                offsetReads += size();
                super.forEach(action);
            }
        };
        partitions.forEach(partition -> offsets.put(partition, new CommittedOffset(offset, -1, "")));
        groups.add(new GroupDescription(
                new GroupId(name),
                GroupState.EMPTY,
                List.of(),
                Map.of(),
                Map.of(),
                offsets,
                false,
                null,
                SplitHolds.Summary.NONE));
    }
}
