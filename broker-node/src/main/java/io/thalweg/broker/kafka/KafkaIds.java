package io.thalweg.broker.kafka;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.TopicId;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.Uuid;

/** Ids, epochs and addresses as Kafka's protocol has them. Pure. */
public final class KafkaIds {

    /** An epoch or a broker that is not known. */
    public static final int UNKNOWN = -1;

    private KafkaIds() {}

    public static Uuid uuid(TopicId topic) {
        return uuid(topic.value());
    }

    private static Uuid uuid(UUID id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public static TopicId topicId(Uuid id) {
        return new TopicId(new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits()));
    }

    /** The cluster's id in the 22 characters that Kafka's have. */
    public static String clusterId(ClusterImage image) {
        return uuid(image.clusterId()).toString();
    }

    /** Ours are indexes of the metadata log, and have 64 bits; one that does not fit into 32 is unknown. */
    public static int leaderEpoch(long epoch) {
        return epoch < 0 || epoch > Integer.MAX_VALUE ? UNKNOWN : (int) epoch;
    }

    /** A member's address as Kafka reports it: in the notation of {@code InetAddress}, without a host name. */
    public static String clientHost(String address) {
        return address.isEmpty() ? "" : "/" + address;
    }

    /** Every broker accepts administrative requests, so a broker names itself unless it is degraded. */
    public static int controller(ClusterImage image, BrokerId self, String listener) {
        Broker own = image.broker(self);
        int ownId = endpoint(own, listener) == null ? UNKNOWN : self.value();
        if (own == null || !own.degraded()) {
            return ownId;
        }
        return image.brokers().stream()
                .filter(other -> !other.degraded() && endpoint(other, listener) != null)
                .mapToInt(other -> other.id().value())
                .min()
                .orElse(ownId);
    }

    /** Where the clients of a listener reach a broker; null if the broker is fenced or lacks that listener. */
    public static @Nullable Endpoint endpoint(@Nullable Broker broker, String listener) {
        return broker == null || !broker.active() ? null : broker.listener(listener);
    }
}
