package io.thalweg.broker.rpc.statistics;

import io.grpc.MethodDescriptor;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Endpoint;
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
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/** The reports of another broker, asked at its peer port. */
public record RemoteReports(Broker broker, Transport transport) implements BrokerReports {

    /** Makes one call, without blocking. */
    public interface Transport {
        <Q, A> CompletableFuture<A> call(Endpoint peer, MethodDescriptor<Q, A> method, Q request, long timeoutMillis);
    }

    @Override
    public CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request) {
        return call(PeerStatisticsServiceGrpc.getReportStatisticsMethod(), request);
    }

    @Override
    public CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request) {
        return call(PeerStatisticsServiceGrpc.getReportGroupsMethod(), request);
    }

    @Override
    public CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request) {
        return call(PeerStatisticsServiceGrpc.getReportReadersMethod(), request);
    }

    @Override
    public CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request) {
        return call(PeerStatisticsServiceGrpc.getCountRecordsMethod(), request);
    }

    @Override
    public CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request) {
        return call(PeerStatisticsServiceGrpc.getReportTopicUsageMethod(), request);
    }

    private <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
        Endpoint peer = broker.active() ? broker.listener("peer") : null;
        return peer == null
                ? CompletableFuture.failedFuture(new IOException("broker " + broker.id() + " is not active"))
                : transport.call(peer, method, request, TIMEOUT_MILLIS);
    }
}
