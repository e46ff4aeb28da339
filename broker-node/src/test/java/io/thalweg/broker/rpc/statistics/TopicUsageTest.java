package io.thalweg.broker.rpc.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.ReportGroupsResponse;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;
import io.thalweg.proto.v1.TopicUsage;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three brokers that each lead a third of 10,000 partitions. A partition has 2 records in 100 bytes. */
final class TopicUsageTest {
    private static final int TOPICS = 100;
    private static final int PARTITIONS = 100;
    private static final DescribeTopicUsageRequest ALL = DescribeTopicUsageRequest.getDefaultInstance();

    private final LaggingMetadata metadata = new LaggingMetadata(3, FeatureLevel.SUPPORTED);
    private final Map<Integer, LocalTopicUsage> brokers = new HashMap<>();
    private final TopicCounters counters = new TopicCounters(id -> id.value().getLeastSignificantBits() < TOPICS);
    private long nanos;
    private int counts;
    private int calls;

    @BeforeEach
    void createTopics() {
        for (int topic = 0; topic < TOPICS; topic++) {
            metadata.elsewhere(new Command.CreateTopic(
                    id(topic),
                    "t" + topic,
                    false,
                    Map.of("min.insync.replicas", "1"),
                    Collections.nCopies(PARTITIONS, List.of(new BrokerId(1)))));
        }
        for (int broker : List.of(1, 2, 3)) {
            brokers.put(
                    broker,
                    new LocalTopicUsage(
                            new ImageView(metadata.image()),
                            partition -> count(broker, partition),
                            counters,
                            () -> nanos,
                            broker));
        }
    }

    @Test
    void shouldSumTheSharesOfAllBrokersForTheVisibleTopics() {
        counters.onAppended(id(7), 5, 50);
        counters.onFetched(id(7), 1, 10);

        DescribeTopicUsageResponse response = describe(ALL, "t7"::equals);

        assertThat(response.getTopicsList())
                .containsExactly(TopicUsage.newBuilder()
                        .setTopic("t7")
                        .setCountedPartitions(100)
                        .setSizeBytes(10_000)
                        .setRecords(200)
                        .setRecordsIn(3 * 5)
                        .setBytesIn(3 * 50)
                        .setRecordsOut(3)
                        .setBytesOut(3 * 10)
                        .build());
        assertThat(response.getStartedAtMillisList()).containsExactly(1L, 2L, 3L);
        assertThat(calls).isEqualTo(3);
    }

    @Test
    void shouldShowWhatAnUnavailableBrokerLeavesOut() {
        brokers.remove(2);

        DescribeTopicUsageResponse response = describe(ALL, topic -> true);

        assertThat(response.getTopicsList()).hasSize(TOPICS).allMatch(topic -> topic.getCountedPartitions() == 67);
        assertThat(response.getStartedAtMillisList()).containsExactly(1L, 3L);
    }

    @Test
    void shouldReuseACountOfAllTopicsForTenTimesItsDurationButNotTheTraffic() {
        describe(ALL, topic -> true);
        counters.onAppended(id(0), 1, 1);

        nanos += Duration.ofSeconds(20).toNanos();
        assertThat(describe(ALL, topic -> true).getTopics(0).getRecordsIn()).isEqualTo(3);
        assertThat(counts).isEqualTo(10_000);

        describe(ALL.toBuilder().setTopic("t1").build(), topic -> true);
        assertThat(counts).isEqualTo(10_100);

        nanos += Duration.ofSeconds(15).toNanos();
        describe(ALL, topic -> true);
        assertThat(counts).isEqualTo(20_100);
    }

    @Test
    void shouldForgetTheCountersOfDeletedTopics() {
        IntStream.range(0, 10_000).forEach(topic -> counters.onAppended(id(topic), 1, 1));

        assertThat(IntStream.range(0, 10_000)
                        .filter(topic -> counters.read(id(topic)).getRecordsIn() == 1))
                .contains(0, TOPICS - 1)
                .hasSizeLessThanOrEqualTo(2 * TOPICS);
    }

    /** Takes a millisecond for each partition that the broker leads. */
    private Optional<LocalTopicUsage.Stored> count(int broker, PartitionId partition) {
        if (partition.index() % 3 != broker - 1) {
            return Optional.empty();
        }
        counts++;
        nanos += 1_000_000;
        return Optional.of(new LocalTopicUsage.Stored(1, 100, 2));
    }

    private DescribeTopicUsageResponse describe(DescribeTopicUsageRequest request, Predicate<String> visible) {
        return new TopicUsageCensus(new ImageView(metadata.image()), Reports::new, Runnable::run)
                .describe(request, visible)
                .join();
    }

    private static TopicId id(int topic) {
        return new TopicId(new UUID(2, topic));
    }

    private final class Reports implements BrokerReports {
        private final int broker;

        Reports(Broker broker) {
            this.broker = broker.id().value();
        }

        @Override
        public CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request) {
            calls++;
            LocalTopicUsage usage = brokers.get(broker);
            return usage == null
                    ? CompletableFuture.failedFuture(new IOException("not active"))
                    : CompletableFuture.completedFuture(usage.report(request));
        }

        @Override
        public CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request) {
            throw new AssertionError("not needed for usage");
        }

        @Override
        public CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request) {
            throw new AssertionError("not needed for usage");
        }

        @Override
        public CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request) {
            throw new AssertionError("only retention asks");
        }

        @Override
        public CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request) {
            throw new AssertionError("not needed for usage");
        }
    }
}
