package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.metadata.model.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the beginning of what Kafka's consumers tell each other, which is the same in all versions: a version, then
 * the topics of a subscription, or the topics and partitions of an assignment. Members may send any other bytes.
 */
final class ConsumerProtocol {
    static final String TYPE = "consumer";

    private ConsumerProtocol() {}

    /** Not known if the bytes are no subscription. */
    static Optional<Set<String>> topics(OpaqueBytes subscription) {
        ByteBuffer in = subscription.view();
        Set<String> topics = new HashSet<>();
        try {
            in.getShort();
            for (int left = in.getInt(); left > 0; left--) {
                topics.add(string(in));
            }
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
        return Optional.of(topics);
    }

    /** The partitions that exist among those assigned; none if the bytes are no assignment. */
    static List<PartitionId> partitions(OpaqueBytes assignment, Map<String, TopicShape> topicsByName) {
        ByteBuffer in = assignment.view();
        Set<PartitionId> partitions = new LinkedHashSet<>();
        try {
            in.getShort();
            for (int topics = in.getInt(); topics > 0; topics--) {
                TopicShape topic = topicsByName.get(string(in));
                for (int left = in.getInt(); left > 0; left--) {
                    int index = in.getInt();
                    if (topic != null && index >= 0 && index < topic.partitions()) {
                        partitions.add(new PartitionId(topic.id(), index));
                    }
                }
            }
        } catch (BufferUnderflowException e) {
            return List.of();
        }
        return List.copyOf(partitions);
    }

    private static String string(ByteBuffer in) {
        byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
