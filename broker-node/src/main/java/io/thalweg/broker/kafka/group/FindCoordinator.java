package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.NativeCalls;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import thalweg.shaded.kafka.common.errors.RetriableException;
import thalweg.shaded.kafka.common.message.FindCoordinatorRequestData;
import thalweg.shaded.kafka.common.message.FindCoordinatorResponseData;
import thalweg.shaded.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Tells who coordinates groups. The first request creates the coordinator topic. Thread-safe. */
final class FindCoordinator {
    private static final int FIRST_BATCHED_VERSION = 4;
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    private final ImageView view;
    private final NativeCalls nativeCalls;

    FindCoordinator(ImageView view, NativeCalls nativeCalls) {
        this.view = view;
        this.nativeCalls = nativeCalls;
    }

    CompletableFuture<FindCoordinatorResponseData> answer(FindCoordinatorRequestData request, KafkaCall call) {
        if (call.version() >= FIRST_BATCHED_VERSION) {
            return find(
                            request.keyType(),
                            request.coordinatorKeys().stream().distinct().toList(),
                            call)
                    .thenApply(found -> new FindCoordinatorResponseData().setCoordinators(found));
        }
        return find(request.keyType(), List.of(request.key()), call).thenApply(found -> single(found.get(0)));
    }

    private CompletableFuture<List<Coordinator>> find(byte type, List<String> keys, KafkaCall call) {
        if (type != GROUP) {
            return CompletableFuture.completedFuture(
                    keys.stream().map(key -> unsupported(type, key)).toList());
        }
        var creation = new AtomicReference<CompletableFuture<ClusterImage>>();
        return GroupCalls.each(
                keys,
                key -> GroupCalls.group(call.caller(), Operation.DESCRIBE, key)
                        .thenCompose(group -> withTopic(group, call, creation).thenApply(image -> find(group, image)))
                        .exceptionally(problem -> refused(key, error(problem), KafkaErrors.message(problem))));
    }

    /** An image with the coordinator topic. All keys of a request share one attempt to create it. */
    private CompletableFuture<ClusterImage> withTopic(
            GroupId group, KafkaCall call, AtomicReference<CompletableFuture<ClusterImage>> creation) {
        ClusterImage image = view.image();
        if (image.topic(GroupCoordinators.TOPIC) != null) {
            return CompletableFuture.completedFuture(image);
        }
        if (creation.get() == null) {
            var request = FindCoordinatorRequest.newBuilder().setGroup(group.value());
            creation.set(nativeCalls
                    .call(call, GroupServiceGrpc.getFindCoordinatorMethod(), request.build())
                    .thenApply(created -> view.image()));
        }
        return Objects.requireNonNull(creation.get());
    }

    private static Coordinator find(GroupId group, ClusterImage image) {
        Topic topic = Objects.requireNonNull(image.topic(GroupCoordinators.TOPIC));
        Partition partition = image.partition(new PartitionId(
                topic.id(), group.coordinatorPartition(topic.partitions().size())));
        BrokerId leader = partition == null ? null : partition.leader();
        if (leader == null) {
            return refused(group.value(), Errors.COORDINATOR_NOT_AVAILABLE, "The group currently has no coordinator.");
        }
        Endpoint endpoint = KafkaIds.endpoint(image.broker(leader));
        if (endpoint == null) {
            return refused(
                    group.value(),
                    Errors.COORDINATOR_NOT_AVAILABLE,
                    "Broker " + leader.value() + " coordinates the group, but is down or has no listener.kafka.bind.");
        }
        return new Coordinator()
                .setKey(group.value())
                .setNodeId(leader.value())
                .setHost(endpoint.host())
                .setPort(endpoint.port())
                .setErrorMessage(null);
    }

    /** Admin clients ask again only after this one of the errors that pass. */
    private static Errors error(Throwable problem) {
        Errors error = GroupErrors.of(problem);
        return error.exception() instanceof RetriableException ? Errors.COORDINATOR_NOT_AVAILABLE : error;
    }

    /**
     * For transactions, {@code CLUSTER_AUTHORIZATION_FAILED} is the one error at which both the Java client and
     * librdkafka give up and show the message. After any other, one of them hides the text or asks until its timeout.
     */
    private static Coordinator unsupported(byte type, String key) {
        return type == TRANSACTION
                ? refused(
                        key,
                        Errors.CLUSTER_AUTHORIZATION_FAILED,
                        "Thalweg does not support transactions. Remove transactional.id; in Kafka Streams, use"
                                + " processing.guarantee=at_least_once.")
                : refused(key, Errors.INVALID_REQUEST, "Thalweg has no coordinators of type " + type + ".");
    }

    private static Coordinator refused(String key, Errors error, String message) {
        return new Coordinator()
                .setKey(key)
                .setErrorCode(error.code())
                .setErrorMessage(message)
                .setNodeId(KafkaIds.UNKNOWN)
                .setPort(KafkaIds.UNKNOWN);
    }

    private static FindCoordinatorResponseData single(Coordinator found) {
        return new FindCoordinatorResponseData()
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage())
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port());
    }
}
