package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** One share group. Only {@link ShareTable} changes what is stored. */
final class ShareGroup {
    final GroupId id;
    final SortedMap<String, ShareMember> members = new TreeMap<>();
    final Map<PartitionId, StoredState> states = new LinkedHashMap<>();
    /** The names of the topics that are read from their start whenever they are created, oldest first. */
    final Set<String> followedTopics = new LinkedHashSet<>();

    /** When each member was last heard. It is not stored; a missing entry means the start of the term. */
    final Map<String, Long> heardMillis = new HashMap<>();

    /** Increases when a member joins or leaves, or its subscription or assignment changes. */
    int epoch;

    /** When the group last had members, state or settings, or was created. */
    long usedMillis;

    /** For how long the group has had no members and no progress. It is not stored, so each term counts from 0. */
    long idleMillis;

    /** The topics whose added partitions start only at their take-over, because memory is short. */
    Set<TopicId> deferredTopics = Set.of();

    private Map<String, String> storedSettings;
    private ShareSettings settings;

    ShareGroup(GroupId id, Map<String, String> storedSettings) {
        this.id = id;
        this.settings = ShareSettingCatalogue.parse(storedSettings);
        this.storedSettings = sorted(storedSettings);
    }

    Map<String, String> storedSettings() {
        return storedSettings;
    }

    ShareSettings settings() {
        return settings;
    }

    void configure(Map<String, String> stored) {
        settings = ShareSettingCatalogue.parse(stored);
        storedSettings = sorted(stored);
    }

    boolean isUnused() {
        return members.isEmpty() && states.isEmpty();
    }

    boolean hasUnfinishedRecords() {
        return states.values().stream().anyMatch(state -> state.head.unfinished() > 0);
    }

    /** Returns -1 if the group has not read the partition. */
    long startOffset(PartitionId partition) {
        StoredState state = states.get(partition);
        return state == null || !state.head.hasPosition() ? -1 : state.head.startOffset();
    }

    ShareGroupDescription describe() {
        Map<PartitionId, Long> startOffsets = new LinkedHashMap<>();
        states.forEach((partition, state) -> {
            if (state.head.hasPosition()) {
                startOffsets.put(partition, state.head.startOffset());
            }
        });
        return new ShareGroupDescription(
                id,
                epoch,
                ShareSettingCatalogue.withoutRoles(storedSettings),
                members.values().stream().map(ShareMember::description).toList(),
                startOffsets);
    }

    private static Map<String, String> sorted(Map<String, String> settings) {
        return Collections.unmodifiableMap(new TreeMap<>(settings));
    }
}
