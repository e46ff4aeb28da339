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

/** What one broker knows by itself; see {@code PeerStatisticsService}. Thread-safe; never blocks or waits long. */
public interface BrokerReports {

    /** After this time an answer counts as missing. */
    long TIMEOUT_MILLIS = 2_000;

    CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request);

    CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request);

    CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request);

    CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request);

    CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request);
}
