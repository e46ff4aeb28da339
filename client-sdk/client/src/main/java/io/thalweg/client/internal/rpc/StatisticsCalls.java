package io.thalweg.client.internal.rpc;

import io.grpc.Channel;
import io.thalweg.client.api.admin.statistics.BrokerStatistics;
import io.thalweg.client.api.admin.statistics.ClusterStatistics;
import io.thalweg.client.api.admin.statistics.GroupLag;
import io.thalweg.client.api.admin.statistics.LagQuery;
import io.thalweg.client.api.admin.statistics.LagReport;
import io.thalweg.client.api.admin.statistics.LatencyBuckets;
import io.thalweg.client.api.admin.statistics.PartitionLag;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.client.api.admin.statistics.StoreStatistics;
import io.thalweg.client.api.admin.statistics.TierStatistics;
import io.thalweg.client.api.admin.statistics.TopicLag;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeStatisticsResponse;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.LatencyBucket;
import io.thalweg.proto.v1.StatisticsServiceGrpc;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The statistics service of one broker, in the types of the API. */
final class StatisticsCalls {

    private final Channel channel;
    private final long attemptMillis;

    StatisticsCalls(Channel channel, long attemptMillis) {
        this.channel = channel;
        this.attemptMillis = attemptMillis;
    }

    private StatisticsServiceGrpc.StatisticsServiceStub stub() {
        return StatisticsServiceGrpc.newStub(channel).withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS);
    }

    CompletableFuture<ClusterStatistics> statistics() {
        return UnaryCall.<DescribeStatisticsResponse, ClusterStatistics>start(
                answer -> stub().describeStatistics(DescribeStatisticsRequest.getDefaultInstance(), answer),
                StatisticsCalls::toCluster);
    }

    CompletableFuture<LagReport> lag(LagQuery query) {
        DescribeLagRequest first = DescribeLagRequest.newBuilder()
                .addAllGroups(query.groups())
                .setTopic(query.topic())
                .setPartitions(query.partitions())
                .build();
        return pages(first, new ArrayList<>(), true);
    }

    private CompletableFuture<LagReport> pages(
            DescribeLagRequest request, List<GroupLag> groups, boolean completeSoFar) {
        return UnaryCall.<DescribeLagResponse, DescribeLagResponse>start(
                        answer -> stub().describeLag(request, answer), page -> page)
                .thenCompose(page -> {
                    page.getGroupsList().forEach(group -> groups.add(toGroup(group)));
                    boolean complete = completeSoFar && !page.getIncomplete();
                    return page.getNextAfter().isEmpty()
                            ? CompletableFuture.completedFuture(new LagReport(groups, complete))
                            : pages(
                                    request.toBuilder()
                                            .setAfter(page.getNextAfter())
                                            .build(),
                                    groups,
                                    complete);
                });
    }

    private static ClusterStatistics toCluster(DescribeStatisticsResponse response) {
        List<BrokerStatistics> brokers = new ArrayList<>();
        Map<Integer, String> unavailable = new HashMap<>();
        for (var broker : response.getBrokersList()) {
            if (broker.hasError()) {
                unavailable.put(broker.getBrokerId(), broker.getError().getMessage());
            } else {
                brokers.add(toBroker(broker));
            }
        }
        return new ClusterStatistics(brokers, unavailable);
    }

    private static BrokerStatistics toBroker(io.thalweg.proto.v1.BrokerStatistics broker) {
        SortedMap<Duration, Long> buckets = new TreeMap<>();
        for (LatencyBucket bucket : broker.getProduceLatencyList()) {
            buckets.put(Duration.of(bucket.getUpperBoundMicros(), ChronoUnit.MICROS), bucket.getCount());
        }
        BrokerStatistics statistics = new BrokerStatistics(
                broker.getBrokerId(),
                Instant.ofEpochMilli(broker.getStartedAtMillis()),
                Duration.ofMillis(broker.getUptimeMillis()),
                broker.getDiskFreeBytes(),
                broker.getDiskTotalBytes(),
                broker.getRecordsIn(),
                broker.getBytesIn(),
                broker.getRecordsOut(),
                broker.getBytesOut(),
                new LatencyBuckets(broker.getProduceCount(), buckets));
        if (broker.hasTier()) {
            statistics = statistics.withTier(toTier(broker.getTier()));
        }
        var store = broker.getStore();
        return broker.hasStore()
                ? statistics.withStore(
                        new StoreStatistics(store.getLiveBytes(), store.getDeadBytes(), store.getReclaimedBytes()))
                : statistics;
    }

    static Map<Integer, PartitionTiers> toTiers(DescribeTopicResponse described) {
        Map<Integer, PartitionTiers> found = new TreeMap<>();
        for (var positions : described.getPositionsList()) {
            if (positions.hasTiers()) {
                var tiers = positions.getTiers();
                found.put(
                        positions.getPartition(),
                        new PartitionTiers(
                                tiers.getLocalStart(),
                                tiers.getLocalBytes(),
                                tiers.getRemoteEnd(),
                                tiers.getRemoteBytes()));
            }
        }
        return Collections.unmodifiableMap(found);
    }

    private static TierStatistics toTier(io.thalweg.proto.v1.TierStatistics tier) {
        List<TierStatistics.Requests> requests = tier.getRequestsList().stream()
                .map(one -> new TierStatistics.Requests(
                        one.getOperation(), one.getCount(), one.getFailures(), one.getBytes()))
                .toList();
        return new TierStatistics(
                tier.getLocation(),
                tier.getTierId(),
                tier.getRemoteBytes(),
                tier.getBacklogBytes(),
                requests,
                tier.getWarningsList());
    }

    private static GroupLag toGroup(io.thalweg.proto.v1.GroupLag group) {
        return new GroupLag(
                group.getGroup(),
                GroupMapping.toState(group.getState()),
                group.getMembers(),
                group.getLag(),
                group.getUnknownPartitions(),
                group.getTopicsList().stream().map(StatisticsCalls::toTopic).toList());
    }

    private static TopicLag toTopic(io.thalweg.proto.v1.TopicLag topic) {
        List<PartitionLag> partitions = topic.getPartitionsList().stream()
                .map(one -> new PartitionLag(
                        one.getPartition(),
                        one.getCommitted(),
                        one.getLogStart(),
                        one.getHighWatermark(),
                        one.getLag()))
                .toList();
        return new TopicLag(topic.getTopic(), topic.getLag(), topic.getUnknownPartitions(), partitions);
    }
}
