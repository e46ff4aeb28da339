package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * What a request about settings names.
 *
 * @param type by the numbers of Kafka's protocol
 * @param name of a topic or a group; or a broker's id, or nothing for all brokers
 */
record ConfigResource(byte type, String name) implements Comparable<ConfigResource> {

    static final byte TOPIC = 2;
    static final byte BROKER = 4;
    static final byte BROKER_LOGGER = 8;
    static final byte GROUP = 32;

    /** Keeps hash tables fast if the names of a request have equal hash codes. */
    @Override
    public int compareTo(ConfigResource other) {
        return type == other.type ? name.compareTo(other.name) : Byte.compare(type, other.type);
    }

    boolean isLogger() {
        return type == BROKER_LOGGER;
    }

    /** Rejects a resource that another broker must serve. */
    void requireBroker(BrokerId self) {
        if (!self.toString().equals(name)) {
            throw Errors.INVALID_REQUEST.exception(
                    "This is broker " + self + "; send the request to broker " + name + ".");
        }
    }

    boolean isTopic() {
        return type == TOPIC;
    }

    /** {@link GroupConfigs} serves these, and checks their permissions. */
    boolean isGroup() {
        return type == GROUP;
    }

    /** Refuses a kind of resource that has no settings here, and a caller without the right. */
    void require(Operation operation, KafkaCall call) throws RejectedException {
        if (type != TOPIC && type != BROKER && !isLogger()) {
            throw Errors.INVALID_REQUEST.exception(
                    "Thalweg supports the settings of topics, brokers, loggers and groups, but not"
                            + " those of client metrics.");
        }
        call.caller().require(isTopic() ? Right.topic(operation, name) : Right.cluster(operation));
    }

    /** The brokers' own topics are not shown on this port. */
    Topic topic(ClusterImage image) throws RejectedException {
        Topic topic = image.topic(name);
        if (topic == null || topic.hidden()) {
            throw new RejectedException(PartitionLookup.unknownTopic(name));
        }
        return topic;
    }

    ItemError error(@Nullable Throwable problem) {
        return isTopic() ? ItemError.ofTopic(problem) : ItemError.of(problem, Map.of());
    }

    /** The lowest number of replicas among the partitions of a topic. */
    static int fewestReplicas(ClusterImage image, Topic topic) {
        return topic.partitions().stream()
                .mapToInt(uid -> Objects.requireNonNull(image.partition(uid)).fewestReplicas())
                .min()
                .orElseThrow();
    }
}
