package io.thalweg.broker.group;

import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.group.PendingOffsets.PendingOffset;
import io.thalweg.metadata.model.PartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The committed and pending offsets of a shard at one moment. Taking it copies no committed offset. Immutable. */
public final class OffsetSnapshot {
    private final Map<GroupId, SortedMap<PartitionId, CommittedOffset>> committed = new HashMap<>();
    private final List<PendingOffset> pending;

    OffsetSnapshot(Map<GroupId, ConsumerGroup> groups, PendingOffsets pending) {
        groups.forEach((id, group) -> committed.put(id, group.snapshot()));
        this.pending = pending.all();
    }

    /** The offsets of each group after the commit markers of these transactions. The last one written wins. */
    public Map<GroupId, SortedMap<PartitionId, CommittedOffset>> after(Set<Owner> commits) {
        Map<GroupId, SortedMap<PartitionId, CommittedOffset>> groups = new HashMap<>();
        pending.stream()
                .filter(entry -> commits.contains(entry.owner()))
                .sorted(Comparator.comparingLong(PendingOffset::sequence))
                .forEachOrdered(entry ->
                        groups.computeIfAbsent(entry.group(), this::copy).put(entry.partition(), entry.offset()));
        committed.forEach(groups::putIfAbsent);
        return groups;
    }

    private SortedMap<PartitionId, CommittedOffset> copy(GroupId group) {
        SortedMap<PartitionId, CommittedOffset> offsets = committed.get(group);
        return offsets == null ? new TreeMap<>(PartitionOrder.BY_TOPIC_AND_INDEX) : new TreeMap<>(offsets);
    }
}
