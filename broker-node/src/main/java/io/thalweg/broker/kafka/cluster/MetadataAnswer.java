package io.thalweg.broker.kafka.cluster;

import io.thalweg.broker.kafka.AuthorizedOperations;
import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import thalweg.shaded.kafka.common.message.MetadataResponseData;
import thalweg.shaded.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import thalweg.shaded.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import thalweg.shaded.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import thalweg.shaded.kafka.common.protocol.Errors;

/** One answer to Metadata, from one image and by the caller's rights. */
final class MetadataAnswer {

    private static final int FIRST_VERSION_WITH_NULL_NAMES = 12;
    private static final int FIRST_VERSION_WITH_LISTENER_ERROR = 6;

    private final ClusterImage image;
    private final MetadataRequestData request;
    private final Caller caller;
    private final short version;
    private final String listener;
    private final boolean librdkafka;
    private final Map<String, Errors> whyMissing;

    /** @param whyMissing for topics whose creation was tried */
    MetadataAnswer(ClusterImage image, MetadataRequestData request, KafkaCall call, Map<String, Errors> whyMissing) {
        this.image = image;
        this.request = request;
        this.caller = call.caller();
        this.version = call.version();
        this.listener = call.listenerName();
        this.librdkafka = ClientSoftware.of(call.connection()).usualHash(call.clientId()) == DefaultHash.CRC;
        this.whyMissing = whyMissing;
    }

    MetadataResponseData build(BrokerId self) {
        MetadataResponseData answer = new MetadataResponseData()
                .setClusterId(KafkaIds.clusterId(image))
                .setControllerId(KafkaIds.controller(image, self, listener));
        for (Broker broker : image.brokers()) {
            Endpoint endpoint = KafkaIds.endpoint(broker, listener);
            if (endpoint != null) {
                answer.brokers()
                        .add(new MetadataResponseBroker()
                                .setNodeId(broker.id().value())
                                .setHost(endpoint.host())
                                .setPort(endpoint.port())
                                .setRack(broker.rack().isEmpty() ? null : broker.rack()));
            }
        }
        if (request.includeClusterAuthorizedOperations()) {
            answer.setClusterAuthorizedOperations(AuthorizedOperations.ofCluster(caller));
        }
        topics().forEach(answer.topics()::mustAdd);
        return answer;
    }

    private List<MetadataResponseTopic> topics() {
        List<MetadataRequestTopic> asked = request.topics();
        if (asked == null || version == 0 && asked.isEmpty()) {
            Predicate<String> visible = caller.visible(ResourceType.TOPIC);
            return image.topics().stream()
                    .filter(topic -> !topic.hidden() && visible.test(topic.name()))
                    .map(this::describe)
                    .toList();
        }
        Set<String> seen = new HashSet<>();
        return asked.stream()
                .filter(topic -> seen.add(topic.topicId() + Objects.requireNonNullElse(topic.name(), "")))
                .map(topic -> topic.topicId().equals(Uuid.ZERO_UUID)
                        ? byName(Objects.requireNonNullElse(topic.name(), ""))
                        : byId(topic.topicId()))
                .toList();
    }

    private MetadataResponseTopic byName(String name) {
        Topic topic = image.topic(name);
        Errors error;
        if (!caller.admits(Right.topic(Operation.DESCRIBE, name))) {
            error = Errors.TOPIC_AUTHORIZATION_FAILED;
        } else if (topic != null && !topic.hidden()) {
            return describe(topic);
        } else if (TopicNames.problem(name, TopicNames.isReserved(name)) != null) {
            error = Errors.INVALID_TOPIC_EXCEPTION;
        } else if (!isCreatable(name) && request.allowAutoTopicCreation()) {
            // A producer would wait for it in vain. Tools that merely look for Kafka's own topics hear "unknown".
            error = Errors.INVALID_TOPIC_EXCEPTION;
        } else {
            error = whyMissing.getOrDefault(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return new MetadataResponseTopic().setName(name).setErrorCode(error.code());
    }

    /** Whether a client's topic can have this name. */
    static boolean isCreatable(String name) {
        return TopicNames.problem(name, false) == null;
    }

    private MetadataResponseTopic byId(Uuid id) {
        Topic topic = image.topic(KafkaIds.topicId(id));
        boolean known = topic != null && !topic.hidden();
        if (topic != null && known && caller.admits(Right.topic(Operation.DESCRIBE, topic.name()))) {
            return describe(topic);
        }
        return new MetadataResponseTopic()
                .setName(version >= FIRST_VERSION_WITH_NULL_NAMES ? null : "")
                .setTopicId(id)
                .setErrorCode((known ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.UNKNOWN_TOPIC_ID).code());
    }

    private MetadataResponseTopic describe(Topic topic) {
        MetadataResponseTopic described =
                new MetadataResponseTopic().setName(topic.name()).setTopicId(KafkaIds.uuid(topic.id()));
        for (PartitionUid uid : topic.partitions()) {
            described.partitions().add(describe(Objects.requireNonNull(image.partition(uid))));
        }
        if (request.includeTopicAuthorizedOperations()) {
            described.setTopicAuthorizedOperations(AuthorizedOperations.ofTopic(caller, topic.name()));
        }
        return described;
    }

    private MetadataResponsePartition describe(Partition partition) {
        MetadataResponsePartition described = new MetadataResponsePartition()
                .setPartitionIndex(partition.id().index())
                .setLeaderId(KafkaIds.UNKNOWN)
                .setLeaderEpoch(KafkaIds.leaderEpoch(partition.leaderEpoch().value()))
                .setReplicaNodes(ids(partition.replicas()))
                .setIsrNodes(ids(image.inSync(partition)))
                .setOfflineReplicas(ids(partition.replicas().stream()
                        .filter(replica -> KafkaIds.endpoint(image.broker(replica), listener) == null)
                        .toList()));
        BrokerId leader = partition.leader();
        if (leader == null || !isActive(leader) || mustWaitForFence(partition)) {
            return described.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code());
        }
        if (KafkaIds.endpoint(image.broker(leader), listener) == null) {
            boolean knowsError = version >= FIRST_VERSION_WITH_LISTENER_ERROR;
            return described.setErrorCode(
                    (knowsError ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE).code());
        }
        return described.setLeaderId(leader.value());
    }

    /**
     * Makes librdkafka keep the records of a closed child. The broker cannot reject them without risking their order,
     * and while it delays them, the stale batches on the same connection would miss the fence.
     */
    private boolean mustWaitForFence(Partition partition) {
        int index = partition.id().index();
        Split origin = librdkafka ? image.topicOf(partition).growth().originOf(index) : null;
        return origin != null && !origin.copied() && origin.fenceOf(index) == Split.UNSET;
    }

    private boolean isActive(BrokerId id) {
        Broker broker = image.broker(id);
        return broker != null && broker.active();
    }

    private static List<Integer> ids(List<BrokerId> brokers) {
        return brokers.stream().map(BrokerId::value).toList();
    }
}
