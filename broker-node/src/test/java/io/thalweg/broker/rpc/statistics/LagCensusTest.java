package io.thalweg.broker.rpc.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.GroupLag;
import io.thalweg.proto.v1.GroupOffsets;
import io.thalweg.proto.v1.ReportGroupsResponse;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three coordinators with 90 groups, each one record behind in 1 000 partitions. Broker 1 leads them all. */
final class LagCensusTest {

    private static final List<String> GROUPS =
            IntStream.range(10, 100).mapToObj(number -> "g" + number).toList();

    private final LaggingMetadata metadata = new LaggingMetadata(3, 1);
    private int groupsPerReport = 100;
    private int silent;
    private int committedPartitions = 1_000;

    @BeforeEach
    void createTopics() {
        List<BrokerId> replicas = List.of(new BrokerId(1));
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(2, 2)),
                "orders",
                false,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(1_000, replicas)));
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(3, 3)),
                GroupCoordinators.TOPIC,
                true,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(3, replicas)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 100})
    void shouldTellEachGroupOnceOverAllPages(int reportSize) {
        groupsPerReport = reportSize;

        List<DescribeLagResponse> pages = pages(group -> true);

        assertThat(pages)
                .hasSizeGreaterThan(1)
                .noneMatch(DescribeLagResponse::getIncomplete)
                .flatMap(DescribeLagResponse::getGroupsList)
                .allMatch(group -> group.getLag() == 1_000)
                .map(GroupLag::getGroup)
                .isEqualTo(GROUPS);
    }

    @Test
    void shouldCountAllRecordsOfThePartitionsInWhichAGroupNeverCommitted() {
        committedPartitions = 1;

        assertThat(pages(group -> true))
                .as("the added partitions count toward the size of a page")
                .hasSizeGreaterThan(1)
                .flatMap(DescribeLagResponse::getGroupsList)
                .hasSameSizeAs(GROUPS)
                .allMatch(group -> group.getLag() == 1 + 999 * 10 && group.getTopicsCount() == 1);
    }

    @Test
    void shouldNotGiveAHiddenNameAwayAsTheEndOfAPage() {
        groupsPerReport = 2;

        List<DescribeLagResponse> pages = pages(Set.of("g30", "g71")::contains);

        assertThat(pages).map(DescribeLagResponse::getNextAfter).containsExactly("g30", "g71", "");
    }

    @Test
    void shouldSayWhatASilentBrokerLeavesUnknown() {
        silent = 1;

        assertThat(pages(group -> true))
                .allMatch(DescribeLagResponse::getIncomplete)
                .flatMap(DescribeLagResponse::getGroupsList)
                .hasSize(60)
                .allMatch(group -> group.getLag() == 0 && group.getUnknownPartitions() == 1_000);
    }

    @Test
    void shouldCountACallUntilItsWorkEndsAlthoughItsCallerGaveUp() {
        CallLimit limit = new CallLimit(1);
        var work = new CompletableFuture<String>();
        limit.run(() -> work).cancel(false);
        assertThat(limit.run(() -> work)).isCompletedExceptionally();

        work.complete("done");

        assertThat(limit.run(() -> work)).isCompletedWithValue("done");
    }

    private List<DescribeLagResponse> pages(Predicate<String> visible) {
        var census = new LagCensus(
                new ImageView(metadata.image()),
                broker -> new Reports(broker.id().value()),
                Runnable::run);
        var scope = new LagCensus.Scope(broker -> true, visible, topic -> true);
        List<DescribeLagResponse> pages = new ArrayList<>();
        var request = DescribeLagRequest.newBuilder();
        do {
            DescribeLagResponse page = census.page(request.build(), scope).join();
            pages.add(page);
            request.setAfter(page.getNextAfter());
        } while (!request.getAfter().isEmpty() && pages.size() < GROUPS.size());
        return pages;
    }

    private final class Reports implements BrokerReports {

        private final int broker;

        Reports(int broker) {
            this.broker = broker;
        }

        @Override
        public CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request) {
            throw new AssertionError("not needed for lag");
        }

        @Override
        public CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request) {
            throw new AssertionError("not needed for lag");
        }

        @Override
        public CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request) {
            List<String> left = GROUPS.stream()
                    .filter(name ->
                            GROUPS.indexOf(name) / 5 % 3 == broker - 1 && name.compareTo(request.getAfter()) > 0)
                    .toList();
            var offsets = GroupOffsets.newBuilder();
            Objects.requireNonNull(metadata.image().topic("orders")).partitions().stream()
                    .limit(committedPartitions)
                    .forEach(uid -> offsets.addPartitionUids(uid.value()).addCommitted(9));
            var report = ReportGroupsResponse.newBuilder().addShards(broker - 1).setMore(left.size() > groupsPerReport);
            left.stream().limit(groupsPerReport).forEach(name -> report.addGroups(offsets.setGroup(name)));
            return answer(report.build());
        }

        @Override
        public CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request) {
            throw new AssertionError("only retention asks");
        }

        @Override
        public CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request) {
            var counts = CountRecordsResponse.newBuilder();
            request.getOffsetsList()
                    .forEach(offset ->
                            counts.addLogStarts(0).addHighWatermarks(10).addRecords(10 - Math.max(0, offset)));
            return answer(counts.build());
        }

        private <T> CompletableFuture<T> answer(T value) {
            return broker == silent
                    ? CompletableFuture.failedFuture(new TimeoutException())
                    : CompletableFuture.completedFuture(value);
        }
    }
}
