package io.thalweg.broker.rpc.queue.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.rpc.queue.admin.QueueCensus.TopicProgress;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.StateCopies;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Broker 1 leads the even partitions, and broker 2 the odd ones. Shard n has the group {@code gn}. */
final class QueueCensusTest {
    private static final TopicId JOBS = new TopicId(new UUID(2, 2));
    private static final TopicId DELETED = new TopicId(new UUID(9, 9));
    private static final int PARTITIONS = 200;
    private static final Duration LONG = Duration.ofMinutes(5);

    private final LaggingMetadata metadata = new LaggingMetadata(2, 1);
    private int unavailableShard = -1;

    @BeforeEach
    void createTopics() {
        create(JOBS, "jobs", PARTITIONS);
        create(new TopicId(new UUID(3, 3)), GroupCoordinators.TOPIC, 4);
    }

    @Test
    void shouldReportTheGroupsOfOneCoordinatorInAllPartitionsOfTheirTopics() {
        List<TopicProgress> progress = census(QueueCensusTest::respond, LONG)
                .coordinatedBy(new BrokerId(2))
                .join();

        assertThat(progress).extracting(each -> each.group().group().value()).containsExactly("g1", "g3");
        assertThat(progress.get(0).unknownPartitions()).isZero();
        assertThat(progress.get(0).total())
                .isEqualTo(new ShareFigures(0, 2 * PARTITIONS, PARTITIONS, 0, PARTITIONS - 1, 0, 0, 0, false));
    }

    @Test
    void shouldGetTheOtherFiguresWhileOneLeaderIsSilent() {
        QueueCensus census = census(
                key -> key.partition().index() % 2 == 0 ? new CompletableFuture<>() : respond(key),
                Duration.ofMillis(1));

        TopicProgress progress = census.coordinatedBy(new BrokerId(1)).join().get(0);

        assertThat(progress.unknownPartitions()).isEqualTo(PARTITIONS / 2);
        assertThat(progress.figures().keySet()).allMatch(index -> index % 2 == 1);
    }

    @Test
    void shouldLimitTheCallsToEachLeaderAndContinueAfterFailures() {
        Queue<CompletableFuture<ShareFigures>> open = new ArrayDeque<>();
        var result = census(
                        key -> {
                            var call = new CompletableFuture<ShareFigures>();
                            open.add(call);
                            return call;
                        },
                        LONG)
                .coordinatedBy(new BrokerId(1));

        int calls = 0;
        while (!open.isEmpty()) {
            assertThat(open).hasSizeLessThanOrEqualTo(2 * QueueCensus.MAX_CALLS_PER_LEADER);
            open.remove().completeExceptionally(new ShareException(ShareError.NOT_LEADER, "moved"));
            calls++;
        }

        assertThat(calls).isEqualTo(2 * PARTITIONS);
        assertThat(result.join()).extracting(TopicProgress::unknownPartitions).containsExactly(PARTITIONS, PARTITIONS);
    }

    @Test
    void shouldFailAListButNotTheMetricsWhileAShardIsUnavailable() {
        unavailableShard = 0;
        QueueCensus census = census(QueueCensusTest::respond, LONG);

        assertThat(census.allGroups(metadata.image())).isCompletedExceptionally();
        assertThat(census.coordinatedBy(new BrokerId(1)).join()).hasSize(1);
    }

    @Test
    void shouldFindTheJobsOfCopiedStatesAndAssumeAnyWhileARestoreRuns() {
        SavedState source = StateCopies.withFinished(5, BitSet.valueOf(new long[] {0b110}), 0);
        UnfinishedJobs copied = jobs(StateCopies.relocate(source, List.of(new StateCopies.Run(0, 8, 5_000)), 5_008));

        assertThat(LongStream.range(5_000, 5_009).filter(offset -> copied.overlaps(offset, offset + 1)))
                .containsExactly(5_005L, 5_008L);
        assertThat(copied.mayWaitForKey(0, 6_000)).isTrue();
        assertThat(copied.mayWaitForKey(5_006, 6_000)).isFalse();
        assertThat(copied.isExact()).isTrue();
        assertThat(jobs(SavedState.held()).mayWaitForKey(5_006, 6_000)).isTrue();
        assertThat(jobs(SavedState.held()).isExact()).isFalse();
        unavailableShard = 0;
        assertThat(jobs(source)).isEqualTo(UnfinishedJobs.Uniform.UNKNOWN);
    }

    private UnfinishedJobs jobs(SavedState state) {
        QueueCensus census = census(QueueCensusTest::respond, Duration.ofMinutes(1));
        return new JobCensus(() -> ScheduledQueues.of(census), key -> CompletableFuture.completedFuture(state), () -> 0)
                .of(new PartitionId(JOBS, 0))
                .join();
    }

    private QueueCensus census(Function<ShareKey, CompletableFuture<ShareFigures>> leaders, Duration timeout) {
        return new QueueCensus(metadata::image, this::groupsOf, leaders, timeout);
    }

    private CompletableFuture<List<ShareGroupDescription>> groupsOf(int shard) {
        if (shard == unavailableShard) {
            return CompletableFuture.failedFuture(new ShareException(ShareError.COORDINATOR_UNAVAILABLE, "loading"));
        }
        Map<PartitionId, Long> read = Map.of(new PartitionId(JOBS, 0), 5L, new PartitionId(DELETED, 0), 5L);
        return CompletableFuture.completedFuture(List.of(new ShareGroupDescription(
                new GroupId("g" + shard), 0, Map.of("schedule", "timestamp", "order", "key"), List.of(), read)));
    }

    private static CompletableFuture<ShareFigures> respond(ShareKey key) {
        return CompletableFuture.completedFuture(
                new ShareFigures(5, 2, 1, 0, key.partition().index(), 0, 0, 0, false));
    }

    private void create(TopicId id, String name, int partitions) {
        metadata.elsewhere(new Command.CreateTopic(
                id,
                name,
                name.equals(GroupCoordinators.TOPIC),
                Map.of("min.insync.replicas", "1"),
                IntStream.range(0, partitions)
                        .mapToObj(index -> List.of(new BrokerId(1 + index % 2)))
                        .toList()));
    }
}
