package io.thalweg.client.internal.rpc;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.admin.ClusterDefaults;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.internal.runtime.port.AdminCalls.Indexed;
import io.thalweg.client.internal.runtime.port.DefaultsCalls;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.AlterTopicDefaultsRequest;
import io.thalweg.proto.v1.AlterTopicDefaultsResponse;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.AlterTopicResponse;
import io.thalweg.proto.v1.DescribeTopicDefaultsRequest;
import io.thalweg.proto.v1.DescribeTopicDefaultsResponse;
import io.thalweg.proto.v1.DescribeTopicRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** {@link DefaultsCalls} over gRPC. */
record GrpcDefaultsCalls(Function<BrokerAddress, AdminServiceGrpc.AdminServiceStub> stubs) implements DefaultsCalls {
    @Override
    public CompletableFuture<ClusterDefaults> describe(BrokerAddress broker) {
        return UnaryCall.<DescribeTopicDefaultsResponse, ClusterDefaults>start(
                answer -> stubs.apply(broker)
                        .describeTopicDefaults(DescribeTopicDefaultsRequest.getDefaultInstance(), answer),
                found -> new ClusterDefaults(found.getStoredMap(), found.getConfiguredMap()));
    }

    @Override
    public CompletableFuture<TopicDescription.WithDefaults> describeTopic(BrokerAddress broker, String name) {
        var request = DescribeTopicRequest.newBuilder().setName(name).build();
        return UnaryCall.<DescribeTopicResponse, TopicDescription.WithDefaults>start(
                answer -> stubs.apply(broker).describeTopic(request, answer),
                found -> new TopicDescription.WithDefaults(
                        AdminMapping.toDescription(found), found.getTopic().getDefaultsMap()));
    }

    @Override
    public CompletableFuture<List<TopicSplit>> listSplits(BrokerAddress broker, String name) {
        var request = DescribeTopicRequest.newBuilder().setName(name).build();
        return UnaryCall.<DescribeTopicResponse, List<TopicSplit>>start(
                answer -> stubs.apply(broker).describeTopic(request, answer),
                found -> found.getTopic().getSplitsList().stream()
                        .map(each -> new TopicSplit(
                                each.getFormerCount(),
                                each.getCount(),
                                each.getFencesList(),
                                each.getGapped(),
                                each.getCopied()))
                        .toList());
    }

    @Override
    public CompletableFuture<Long> copySplits(
            BrokerAddress broker, String name, int partitions, List<TopicSplit> splits) {
        var request = AlterTopicRequest.newBuilder().setName(name).setPartitions(partitions);
        splits.forEach(split -> request.addCopiedSplitsBuilder()
                .setFormerCount(split.formerCount())
                .setCount(split.count())
                .addAllFences(split.fences())
                .setGapped(split.gapped())
                .setCopied(split.copied()));
        return UnaryCall.<AlterTopicResponse, Long>start(
                answer -> stubs.apply(broker).alterTopic(request.build(), answer),
                AlterTopicResponse::getMetadataIndex);
    }

    @Override
    public CompletableFuture<Indexed<List<String>>> alter(
            BrokerAddress broker, Map<String, String> set, Set<String> unset, boolean dryRun) {
        var request = AlterTopicDefaultsRequest.newBuilder()
                .putAllSet(set)
                .addAllUnset(unset)
                .setValidateOnly(dryRun)
                .build();
        return UnaryCall.<AlterTopicDefaultsResponse, Indexed<List<String>>>start(
                answer -> stubs.apply(broker).alterTopicDefaults(request, answer),
                done -> new Indexed<>(List.copyOf(done.getWarningsList()), done.getMetadataIndex()));
    }
}
