package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.TopicRules;
import io.thalweg.broker.runtime.group.GroupCoordinators;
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
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a split of a topic that a running Kafka Streams application reads. Its members cannot be kept from a
 * partition, and its state stays with the former partition of each key.
 */
public record StreamsGuard(ClusterImage image, Function<Broker, BrokerReports> reports) implements TopicRules.Guard {
    private static final int ATTEMPTS = 4;
    private static final Executor PAUSE =
            CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Thread::startVirtualThread);

    /** @param shards the coordinator partitions that have answered */
    private record Found(boolean streams, List<Integer> shards) {}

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
        return ask(before, 1);
    }

    private CompletableFuture<List<String>> ask(Topic topic, int attempt) {
        Map<BrokerId, CompletableFuture<Found>> asked = new HashMap<>();
        image.brokers().forEach(broker -> asked.put(broker.id(), find(reports.apply(broker), topic.name(), "")));
        return LagCensus.answered(asked).thenCompose(answers -> {
            if (answers.values().stream().anyMatch(Found::streams)) {
                return CompletableFuture.failedFuture(rejection(topic));
            }
            Topic coordinators = image.topic(GroupCoordinators.TOPIC);
            long served = answers.values().stream()
                    .flatMap(found -> found.shards().stream())
                    .distinct()
                    .count();
            if (coordinators == null || served >= coordinators.partitions().size()) {
                return CompletableFuture.completedFuture(List.of());
            }
            return attempt < ATTEMPTS
                    ? CompletableFuture.supplyAsync(() -> ask(topic, attempt + 1), PAUSE)
                            .thenCompose(next -> next)
                    : CompletableFuture.failedFuture(new RejectedException(Failure.of(
                            ErrorReason.ERROR_REASON_OVERLOADED,
                            "A group coordinator did not tell whether Kafka Streams reads topic " + topic.name()
                                    + "; try again.")));
        });
    }

    private static CompletableFuture<Found> find(BrokerReports broker, String topic, String after) {
        var request = DescribeLagRequest.newBuilder().setTopic(topic).setAfter(after);
        return broker.groups(request.build()).thenCompose(page -> {
            boolean streams = page.getGroupsList().stream().anyMatch(GroupOffsets::getStreams);
            return streams || !page.getMore()
                    ? CompletableFuture.completedFuture(new Found(streams, page.getShardsList()))
                    : find(broker, topic, page.getGroupsList().getLast().getGroup())
                            .thenApply(rest -> new Found(
                                    rest.streams(),
                                    rest.shards().stream()
                                            .filter(page.getShardsList()::contains)
                                            .toList()));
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
