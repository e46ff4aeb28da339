package io.thalweg.client.api.admin.group;

import io.thalweg.client.api.TopicPartition;
import java.util.Set;

/**
 * A member of a group.
 *
 * @param memberId the id assigned by the coordinator
 * @param staticId the static id, or empty if the member has none
 * @param clientId the client id
 * @param host the host from which the member connects
 * @param memberEpoch the member epoch, which increases with every assignment
 * @param owned the partitions that it owns
 */
public record GroupMember(
        String memberId, String staticId, String clientId, String host, long memberEpoch, Set<TopicPartition> owned) {
    public GroupMember {
        owned = Set.copyOf(owned);
    }
}
