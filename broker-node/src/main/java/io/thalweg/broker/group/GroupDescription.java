package io.thalweg.broker.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A group as tools show it, at one moment of its coordinator.
 *
 * @param members those to which the coordinator assigns partitions
 * @param stalls of those members that make no progress
 * @param retries of those members that report some
 * @param offsets without negative ones
 * @param consumerType whether it has had heartbeat members, and no classic ones since
 * @param classic null if the group has such members, or never had classic ones
 */
public record GroupDescription(
        GroupId group,
        GroupState state,
        List<GroupMember> members,
        Map<MemberId, MemberStall> stalls,
        Map<MemberId, List<MemberReport.Retry>> retries,
        SortedMap<PartitionId, CommittedOffset> offsets,
        boolean consumerType,
        @Nullable ClassicDescription classic,
        SplitHolds.Summary holds) {
    private static final int FAILING_ATTEMPTS = 20;

    /** How many members it has, of either kind. */
    public int size() {
        return classic == null ? members.size() : classic.members().size();
    }

    /** The client id of each assigned partition's owner. */
    public Map<PartitionId, String> owners() {
        Map<PartitionId, String> owners = new HashMap<>();
        members.forEach(member -> member.assigned()
                .keySet()
                .forEach(partition -> owners.put(partition, member.origin().clientId())));
        if (classic != null) {
            classic.members()
                    .forEach(member -> member.owned().forEach(partition -> owners.put(partition, member.clientId())));
        }
        return owners;
    }

    /** How many reported records have outlasted a listener's default retries by far. */
    public int failingRecords() {
        return (int) retries.values().stream()
                .flatMap(List::stream)
                .filter(retry -> retry.attempts() >= FAILING_ATTEMPTS)
                .count();
    }

    /** Whether a member is a Kafka client or, without members, all its offsets were committed on the Kafka port. */
    public boolean hasKafkaClients() {
        if (size() == 0) {
            return !offsets.isEmpty() && offsets.values().stream().allMatch(CommittedOffset::fromKafka);
        }
        return classic != null
                || members.stream().anyMatch(member -> member.origin().sendsHeartbeats());
    }
}
