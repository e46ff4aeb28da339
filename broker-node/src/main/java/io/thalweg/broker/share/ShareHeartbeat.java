package io.thalweg.broker.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A heartbeat of one of Kafka's share consumers.
 *
 * @param memberEpoch 0 to join, -1 to leave
 * @param topics null if unchanged
 */
public record ShareHeartbeat(
        GroupId group,
        String memberId,
        int memberEpoch,
        String clientId,
        String host,
        String rack,
        @Nullable List<String> topics) {
    /** The member epoch of a member that joins. */
    public static final int JOIN = 0;

    /**
     * The coordinator's response.
     *
     * @param topics the member's subscription
     * @param assignment the partition count of each subscribed topic that exists; null if unchanged
     */
    public record Response(
            int memberEpoch,
            int intervalMillis,
            List<String> topics,
            @Nullable Map<TopicId, Integer> assignment) {}
}
