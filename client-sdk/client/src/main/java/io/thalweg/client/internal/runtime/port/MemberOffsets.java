package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.Map;
import java.util.UUID;

/**
 * Offsets that a transaction commits.
 *
 * @param member who commits them
 * @param topicIds the id of each topic in {@code offsets}
 */
public record MemberOffsets(
        MemberIdentity member, Map<TopicPartition, CommittedOffset> offsets, Map<String, UUID> topicIds) {
    public static final MemberOffsets NONE = new MemberOffsets(MemberIdentity.OUTSIDE, Map.of(), Map.of());
}
