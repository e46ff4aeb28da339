package io.thalweg.broker.rpc.statistics;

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
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A broker that responds only to the calls of retention. */
public record RetentionReports(
        Function<ReportReadersRequest, CompletableFuture<ReportReadersResponse>> coordinators, LongSupplier freeBytes)
        implements BrokerReports {

    @Override
    public CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request) {
        return coordinators.apply(request);
    }

    @Override
    public CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request) {
        return CompletableFuture.completedFuture(BrokerStatistics.newBuilder()
                .setDiskFreeBytes(freeBytes.getAsLong())
                .build());
    }

    @Override
    public CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request) {
        throw new AssertionError("retention must not list the groups");
    }

    @Override
    public CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request) {
        throw new AssertionError("retention must not count records");
    }

    @Override
    public CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request) {
        throw new AssertionError("retention must not list the topics");
    }
}
