package io.thalweg.broker.group.classic;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.metadata.model.PartitionId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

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

    /** The assignment without some partitions, and without the topics that lose all. Other bytes stay as they are. */
    static OpaqueBytes without(OpaqueBytes assignment, BiPredicate<String, Integer> removed) {
        ByteBuffer in = assignment.view();
        ByteBuffer out = ByteBuffer.allocate(assignment.size());
        try {
            short version = in.getShort();
            int topics = in.getInt();
            out.putShort(version).putInt(topics);
            for (int left = topics; left > 0; left--) {
                if (!copyTopic(in, out, removed)) {
                    out.putInt(Short.BYTES, --topics);
                }
            }
        } catch (BufferUnderflowException e) {
            return assignment;
        }
        out.put(in);
        return out.hasRemaining() ? OpaqueBytes.wrap(Arrays.copyOf(out.array(), out.position())) : assignment;
    }

    /** Copies nothing, and returns false, if the topic loses all its partitions. */
    private static boolean copyTopic(ByteBuffer in, ByteBuffer out, BiPredicate<String, Integer> removed) {
        int from = in.position();
        String topic = string(in);
        ByteBuffer name = in.slice(from, in.position() - from);
        int count = in.getInt();
        int start = out.position();
        int countAt = out.put(name).position();
        out.putInt(count);
        int kept = count;
        for (int left = count; left > 0; left--) {
            int index = in.getInt();
            if (removed.test(topic, index)) {
                out.putInt(countAt, --kept);
            } else {
                out.putInt(index);
            }
        }
        if (kept == 0 && count > 0) {
            out.position(start);
            return false;
        }
        return true;
    }

    private static String string(ByteBuffer in) {
        byte[] text = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
