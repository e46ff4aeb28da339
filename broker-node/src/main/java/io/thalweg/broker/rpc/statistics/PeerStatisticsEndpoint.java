package io.thalweg.broker.rpc.statistics;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.PeerStatisticsServiceGrpc;
import io.thalweg.proto.v1.ReportGroupsResponse;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;

/** Gives this broker's reports to other brokers. Thread-safe. */
public final class PeerStatisticsEndpoint extends PeerStatisticsServiceGrpc.PeerStatisticsServiceImplBase {

    private final BrokerReports own;

    public PeerStatisticsEndpoint(BrokerReports own) {
        this.own = own;
    }

    @Override
    public void reportStatistics(DescribeStatisticsRequest request, StreamObserver<BrokerStatistics> peer) {
        Replies.send(own.statistics(request), peer);
    }

    @Override
    public void reportGroups(DescribeLagRequest request, StreamObserver<ReportGroupsResponse> peer) {
        Replies.send(own.groups(request), peer);
    }

    @Override
    public void reportReaders(ReportReadersRequest request, StreamObserver<ReportReadersResponse> peer) {
        Replies.send(own.readers(request), peer);
    }

    @Override
    public void countRecords(CountRecordsRequest request, StreamObserver<CountRecordsResponse> peer) {
        Replies.send(own.count(request), peer);
    }

    @Override
    public void reportTopicUsage(DescribeTopicUsageRequest request, StreamObserver<DescribeTopicUsageResponse> peer) {
        Replies.send(own.topicUsage(request), peer);
    }
}
