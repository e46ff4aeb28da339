package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.consumer.GroupSettings;
import java.util.Set;

/**
 * A member that joins its group.
 *
 * @param settings its membership
 * @param memberId id from an earlier join, empty for a new member
 * @param topics the topics, empty with a pattern
 * @param topicPattern RE2 expression, empty with topics
 * @param startsAtLatest whether it begins at the end of a partition without a committed offset
 * @param commits whether it commits every record that it finishes
 */
public record JoinRequest(
        GroupSettings settings,
        String memberId,
        Set<String> topics,
        String topicPattern,
        boolean startsAtLatest,
        boolean commits) {
    public JoinRequest {
        topics = Set.copyOf(topics);
    }

    public JoinRequest as(String id) {
        return new JoinRequest(settings, id, topics, topicPattern, startsAtLatest, commits);
    }
}
