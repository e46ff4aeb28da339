package io.thalweg.broker.kafka.group;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import thalweg.shaded.kafka.common.message.ConsumerProtocolAssignment;
import thalweg.shaded.kafka.common.message.ConsumerProtocolSubscription;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.ByteBufferAccessor;
import thalweg.shaded.kafka.common.protocol.MessageUtil;

/**
 * Subscriptions and assignments in the bytes of the classic consumer protocol. Where such bytes name a topic that
 * somebody may not see, they are written anew with the other topics and nothing else, because an assignor's own data
 * may name it, too. Of bytes that cannot be read, nothing is shown. Pure.
 */
final class ConsumerBytes {
    private static final short WRITTEN_VERSION = 0;

    private ConsumerBytes() {}

    static byte[] subscription(Collection<String> topics) {
        return MessageUtil.toVersionPrefixedBytes(
                WRITTEN_VERSION, new ConsumerProtocolSubscription().setTopics(List.copyOf(topics)));
    }

    static byte[] assignment(Map<String, List<Integer>> partitions) {
        var assignment = new ConsumerProtocolAssignment();
        partitions.forEach((topic, indexes) -> assignment
                .assignedPartitions()
                .add(new ConsumerProtocolAssignment.TopicPartition()
                        .setTopic(topic)
                        .setPartitions(indexes)));
        return MessageUtil.toVersionPrefixedBytes(WRITTEN_VERSION, assignment);
    }

    static byte[] visibleSubscription(byte[] bytes, Predicate<String> visible) {
        var read = new ConsumerProtocolSubscription();
        if (!read(bytes, read)) {
            return new byte[0];
        }
        List<String> topics = read.topics().stream().filter(visible).toList();
        boolean whole = topics.size() == read.topics().size()
                && read.ownedPartitions().stream().allMatch(owned -> visible.test(owned.topic()));
        return whole ? bytes : subscription(topics);
    }

    static byte[] visibleAssignment(byte[] bytes, Predicate<String> visible) {
        var read = new ConsumerProtocolAssignment();
        if (!read(bytes, read)) {
            return new byte[0];
        }
        Map<String, List<Integer>> partitions = new LinkedHashMap<>();
        read.assignedPartitions().forEach(topic -> partitions.put(topic.topic(), topic.partitions()));
        return partitions.keySet().removeIf(visible.negate()) ? assignment(partitions) : bytes;
    }

    /** A newer version only adds fields at the end. */
    private static boolean read(byte[] bytes, ApiMessage into) {
        try {
            var in = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
            short version = in.readShort();
            into.read(in, (short) Math.min(version, into.highestSupportedVersion()));
            return version >= 0;
        } catch (RuntimeException malformed) {
            return false;
        }
    }
}
