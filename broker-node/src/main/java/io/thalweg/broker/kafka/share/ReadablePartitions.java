package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TimestampType;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Decides which partitions one request may read or acknowledge at this broker. Not thread-safe. */
final class ReadablePartitions {

    /** A partition's leader, with its Kafka port. */
    record Leader(
            int id, int epoch, Endpoint endpoint, @Nullable String rack) {}

    private final Supplier<ClusterImage> image;
    private final BrokerId self;
    private final String listener;
    private final Caller caller;
    private final GroupId group;

    /** Remembered, so that the audit log has one refusal for each topic. */
    private final Set<TopicId> denied = new HashSet<>();

    ReadablePartitions(Supplier<ClusterImage> image, BrokerId self, String listener, Caller caller, GroupId group) {
        this.image = image;
        this.self = self;
        this.listener = listener;
        this.caller = caller;
        this.group = group;
    }

    /** Uses the current image and ACLs, which may change while a fetch waits. */
    PartitionError check(NamedPartition named) {
        ClusterImage current = image.get();
        Topic topic = current.topic(KafkaIds.topicId(named.topic()));
        if (topic == null || topic.hidden()) {
            return PartitionError.of(Errors.UNKNOWN_TOPIC_ID);
        }
        if (denied.contains(topic.id())
                || !caller.admits(Right.topic(Operation.READ, topic.name()))
                || !caller.may(Right.group(Operation.READ, group.value()))) {
            denied.add(topic.id());
            return PartitionError.of(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        Partition partition = partition(current, named);
        if (partition == null) {
            return PartitionError.of(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return self.equals(partition.leader()) ? PartitionError.NONE : PartitionError.of(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    boolean exists(NamedPartition named) {
        return partition(image.get(), named) != null;
    }

    boolean hasLogAppendTime(NamedPartition named) {
        Topic topic = image.get().topic(KafkaIds.topicId(named.topic()));
        return topic != null && topic.config().timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    RedeliveryFilter redeliveries(NamedPartition named) {
        Topic topic = image.get().topic(KafkaIds.topicId(named.topic()));
        return new RedeliveryFilter(topic == null ? "" : topic.name(), group.value());
    }

    /** Returns null unless another broker with the request's listener leads the partition. */
    @Nullable
    Leader otherLeader(NamedPartition named) {
        ClusterImage current = image.get();
        Partition partition = partition(current, named);
        BrokerId id = partition == null ? null : partition.leader();
        Broker broker = id == null || id.equals(self) ? null : current.broker(id);
        Endpoint endpoint = KafkaIds.endpoint(broker, listener);
        if (partition == null || broker == null || endpoint == null) {
            return null;
        }
        return new Leader(
                broker.id().value(),
                KafkaIds.leaderEpoch(partition.leaderEpoch().value()),
                endpoint,
                broker.rack().isEmpty() ? null : broker.rack());
    }

    private static @Nullable Partition partition(ClusterImage image, NamedPartition named) {
        Topic topic = image.topic(KafkaIds.topicId(named.topic()));
        return topic == null
                        || named.index() < 0
                        || named.index() >= topic.partitions().size()
                ? null
                : image.partition(named.id());
    }
}
