package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.TopicRules;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.GroupOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a split of a topic that a running Kafka Streams application reads. Its members cannot be kept from a
 * partition, and its state stays with the former partition of each key. A silent coordinator does not object.
 */
public record StreamsGuard(ClusterImage image, Function<Broker, BrokerReports> reports) implements TopicRules.Guard {

    @Override
    public CompletableFuture<List<String>> check(
            Topic before,
            @Nullable Topic after,
            boolean force,
            Supplier<CompletableFuture<DescribeTopicResponse>> sizes) {
        if (after == null
                || !after.config().keyOrder()
                || after.growth().splits().size() <= before.growth().splits().size()) {
            return CompletableFuture.completedFuture(List.of());
        }
        Map<BrokerId, CompletableFuture<Boolean>> asked = new HashMap<>();
        image.brokers().forEach(broker -> asked.put(broker.id(), hasStreams(reports.apply(broker), before.name(), "")));
        return LagCensus.answered(asked)
                .thenCompose(answers -> answers.containsValue(true)
                        ? CompletableFuture.failedFuture(rejection(before))
                        : CompletableFuture.completedFuture(List.<String>of()));
    }

    private static CompletableFuture<Boolean> hasStreams(BrokerReports broker, String topic, String after) {
        var request = DescribeLagRequest.newBuilder().setTopic(topic).setAfter(after);
        return broker.groups(request.build()).thenCompose(page -> {
            boolean found = page.getGroupsList().stream().anyMatch(GroupOffsets::getStreams);
            return found || !page.getMore()
                    ? CompletableFuture.completedFuture(found)
                    : hasStreams(broker, topic, page.getGroupsList().getLast().getGroup());
        });
    }

    private static RejectedException rejection(Topic topic) {
        String message = "Topic " + topic.name() + " cannot get more partitions, because a Kafka Streams application"
                + " reads it, which would handle the moved keys out of order and without their state. Let the"
                + " application finish its records, stop it, and reset its state. To give up the order of each key,"
                + " set " + TopicConfig.KEY_ORDER + "=none on the topic.";
        return new RejectedException(
                new Failure(ErrorReason.ERROR_REASON_INVALID_CONFIG, message, Map.of("key", TopicConfig.KEY_ORDER)));
    }
}
