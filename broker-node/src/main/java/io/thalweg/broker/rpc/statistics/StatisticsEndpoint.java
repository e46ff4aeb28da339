package io.thalweg.broker.rpc.statistics;

import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeLagResponse;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeStatisticsResponse;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.StatisticsServiceGrpc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/** The statistics service of the client port. Thread-safe. */
public final class StatisticsEndpoint extends StatisticsServiceGrpc.StatisticsServiceImplBase {

    /** Each holds a page of every coordinator in memory. */
    private static final int MOST_LAG_CALLS = 8;

    /** Each holds a row per topic from every broker in memory. */
    private static final int MAX_USAGE_CALLS = 8;

    private final ImageView view;
    private final Function<Broker, BrokerReports> reports;
    private final LagCensus census;
    private final TopicUsageCensus usage;
    private final CallLimit usageLimit = new CallLimit(MAX_USAGE_CALLS);
    private final CallLimit limit = new CallLimit(MOST_LAG_CALLS);

    public StatisticsEndpoint(
            ImageView view, Function<Broker, BrokerReports> reports, LagCensus census, TopicUsageCensus usage) {
        this.view = view;
        this.reports = reports;
        this.census = census;
        this.usage = usage;
    }

    @Override
    public void describeStatistics(
            DescribeStatisticsRequest request, StreamObserver<DescribeStatisticsResponse> client) {
        try {
            Caller.current().require(Right.cluster(Operation.DESCRIBE));
            if (request.getSettings()) {
                Caller.current().require(Right.cluster(Operation.DESCRIBE_CONFIGS));
            }
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
            return;
        }
        List<Broker> brokers = new ArrayList<>(view.image().brokers());
        brokers.sort(Comparator.comparing(Broker::id));
        var all = CompletableFuture.completedFuture(DescribeStatisticsResponse.newBuilder());
        for (Broker broker : brokers) {
            var one = reports.apply(broker).statistics(request).exceptionally(problem -> unavailable(broker));
            all = all.thenCombine(one, DescribeStatisticsResponse.Builder::addBrokers);
        }
        Replies.send(all.thenApply(DescribeStatisticsResponse.Builder::build), client);
    }

    private static BrokerStatistics unavailable(Broker broker) {
        String why = broker.active() ? "The broker does not respond." : "The broker is not active.";
        return BrokerStatistics.newBuilder()
                .setBrokerId(broker.id().value())
                .setError(StatusMapper.status(Failure.of(ErrorReason.ERROR_REASON_BROKER_NOT_READY, why)))
                .build();
    }

    @Override
    public void describeLag(DescribeLagRequest request, StreamObserver<DescribeLagResponse> client) {
        Caller caller = Caller.current();
        try {
            for (String group : request.getGroupsList()) {
                caller.require(Right.group(Operation.DESCRIBE, group));
                GroupMessages.group(group);
            }
            if (!request.getTopic().isEmpty()) {
                caller.require(Right.topic(Operation.DESCRIBE, request.getTopic()));
            }
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
            return;
        }
        var scope = new LagCensus.Scope(
                broker -> true, caller.visible(ResourceType.GROUP), caller.visible(ResourceType.TOPIC));
        Replies.send(limit.run(() -> census.page(request, scope)), client);
    }

    @Override
    public void describeTopicUsage(
            DescribeTopicUsageRequest request, StreamObserver<DescribeTopicUsageResponse> client) {
        Caller caller = Caller.current();
        try {
            if (!request.getTopic().isEmpty()) {
                caller.require(Right.topic(Operation.DESCRIBE, request.getTopic()));
            }
        } catch (RejectedException e) {
            client.onError(StatusMapper.exception(e.failure()));
            return;
        }
        Predicate<String> visible = caller.visible(ResourceType.TOPIC);
        Replies.send(usageLimit.run(() -> usage.describe(request, visible)), client);
    }
}
