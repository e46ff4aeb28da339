package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.StateBudget;
import io.thalweg.broker.group.classic.ListeningClock;
import io.thalweg.broker.share.ResetFilter;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.broker.share.StateCopies;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * The share groups of one coordinator partition, at its leader. It holds the committed rows plus what was decided
 * since. If an append fails or the leadership moves, the caller discards the shard and restores a new one.
 *
 * <p>A refused call throws {@link ShareException} and changes nothing. Like a result, a refusal may depend on earlier
 * decisions that are not yet committed. Used by one thread. Times are milliseconds of any steady clock.
 */
public final class ShareShard {
    /** How long a group without members, state and settings is kept. */
    static final long UNUSED_MILLIS = 10 * 60_000;

    private static final int MAX_SETTINGS_BYTES = 2_048;

    private final ShareTable table;
    private final TableRestore restore;
    private final StateProtocol states;
    private final MemberProtocol members;
    private final AddedPartitions added;
    private final ListeningClock clock;

    private Set<TopicId> deletedTopics = Set.of();
    private long lastTickMillis;

    /**
     * @param isConsumerGroup whether a consumer group has this name
     * @param coordinatorEpoch the leader epoch of the coordinator partition
     */
    public ShareShard(ShardLimits limits, Predicate<GroupId> isConsumerGroup, long coordinatorEpoch, long nowMillis) {
        this.table = new ShareTable(limits, isConsumerGroup);
        this.restore = new TableRestore(table);
        this.states = new StateProtocol(table);
        this.members = new MemberProtocol(table);
        this.added = new AddedPartitions(table);
        this.clock = new ListeningClock(nowMillis);
        table.issueEpochsAbove(ShareTable.epochFloor(coordinatorEpoch));
    }

    /** Whether a row of the coordinator's table belongs to share groups. */
    public static boolean owns(byte[] key) {
        return ShareRows.owns(key);
    }

    /** Restores the committed rows one by one, in the unsigned order of their keys, before {@link #start}. */
    public void restore(byte[] key, byte[] value) {
        restore.restore(key, value);
    }

    /** Applies the broker's memory budgets to new state. Called after the last {@link #restore}. */
    public void limitBy(StateBudget queues, StateBudget memberBudget) {
        table.budget = queues;
        table.memberBudget = memberBudget;
    }

    /** Ends the restore. The decision has rows only if the table was incomplete. */
    public ShareDecision<Boolean> start() {
        restore.repair();
        return table.decide(true);
    }

    public boolean exists(GroupId group) {
        return table.find(group) != null;
    }

    public void observeExpiry(ExpiryObserver observer) {
        states.observer = observer;
    }

    public QueueCopies copies() {
        return new QueueCopies(table, added, clock);
    }

    // ---- partition leaders

    /** Makes the caller the only owner of a state. */
    public ShareDecision<ShareState> takeOver(ShareKey key, long leaderEpoch) {
        requireNotDeleted(key.partition());
        StateTransfer.requireNotHeld(table.require(key.group()), key.partition());
        added.beforeTakeOver(key);
        ShareState state = states.takeOver(key, leaderEpoch);
        added.onRead(table.require(key.group()), List.of(key.partition()));
        return table.decide(state);
    }

    /** Makes the group read these missing topics from their start when they are created. */
    public ShareDecision<Boolean> awaitTopics(GroupId id, List<String> names) {
        ShareGroup group = table.require(id);
        if (!group.followedTopics.containsAll(names)) {
            ShareTable.requireMemory(table.budget, id, StateBudget.Addition.GROWTH);
            added.await(group, names);
        }
        return table.decide(true);
    }

    /** Returns a result for each write, in order. The shard keeps the page arrays, so nobody may modify them. */
    public ShareDecision<List<ShareWriteResult>> write(List<ShareWrite> writes) {
        return table.decide(states.write(writes));
    }

    // ---- Kafka's members

    /** A member joins, stays or leaves. A join creates the group if necessary. */
    public ShareDecision<ShareHeartbeat.Response> heartbeat(ShareHeartbeat request, long nowMillis) {
        added.beforeHeartbeat(request.group());
        return table.decide(members.heartbeat(request, clock.at(nowMillis)));
    }

    // ---- administration

    /** Creates the group with these settings unless it exists, and returns whether it did. */
    public ShareDecision<Boolean> create(GroupId id, Map<String, String> settings, long nowMillis) {
        if (exists(id)) {
            return table.decide(false);
        }
        table.requireRoomFor(id);
        Map<String, String> stored = ShareSettingCatalogue.changed(Map.of(), settings, Set.of());
        validate(stored);
        add(id, stored, nowMillis);
        return table.decide(true);
    }

    /** The settings that were set for a group. */
    public Map<String, String> storedSettings(GroupId id) {
        return ShareSettingCatalogue.withoutRoles(table.require(id).storedSettings());
    }

    /**
     * Changes settings, and returns the stored ones. A group that does not exist is created, unless it would have no
     * settings.
     *
     * @param initial the settings to start from if the group does not exist
     */
    public ShareDecision<Map<String, String>> alter(
            GroupId id,
            Map<String, String> initial,
            Map<String, String> set,
            Set<String> unset,
            boolean validateOnly,
            long nowMillis) {
        ShareGroup group = table.find(id);
        Map<String, String> next =
                ShareSettingCatalogue.changed(group == null ? initial : group.storedSettings(), set, unset);
        ShareSettings settings = validate(next);
        if (group == null) {
            table.requireRoomFor(id);
            if (!validateOnly && !next.isEmpty()) {
                add(id, next, nowMillis);
            }
            return table.decide(ShareSettingCatalogue.withoutRoles(next));
        }
        boolean reordered = settings.orderedByKey() != group.settings().orderedByKey();
        if (reordered && group.hasUnfinishedRecords()) {
            throw new ShareException(
                    ShareError.GROUP_NOT_EMPTY,
                    "The order of share group " + id + " cannot change while it has unfinished records. Let its workers"
                            + " finish them, or reset its offsets.");
        }
        if (!validateOnly && !next.equals(group.storedSettings())) {
            if (reordered) {
                // Owners may hold locks that they have not stored.
                fenceOwners(group);
            }
            if (group.settings().startAgeMillis() == ShareSettings.EARLIEST
                    && settings.startAgeMillis() != ShareSettings.EARLIEST) {
                added.startUnread(group);
            }
            group.configure(next);
            table.put(group);
            added.onRead(group, group.states.keySet());
        }
        return table.decide(ShareSettingCatalogue.withoutRoles(next));
    }

    /** Makes a group without members continue at these offsets. Creates the group if necessary. */
    public ShareDecision<Boolean> reset(GroupId id, Map<PartitionId, Long> offsets, long nowMillis) {
        return reset(id, offsets, Map.of(), nowMillis);
    }

    /** A reset after which the group also skips the records that the filters match. */
    public ShareDecision<Boolean> reset(
            GroupId id, Map<PartitionId, Long> offsets, Map<PartitionId, ResetFilter> filters, long nowMillis) {
        offsets.forEach((partition, offset) -> {
            requireNotDeleted(partition);
            if (offset < 0) {
                throw new ShareException(ShareError.INVALID_REQUEST, "Offset " + offset + " is negative.");
            }
        });
        ShareGroup known = table.find(id);
        if (known == null) {
            table.requireRoomFor(id);
        } else {
            requireNoMembers(known);
        }
        table.requireRoomForStates(
                id,
                offsets.keySet().stream()
                        .filter(partition -> known == null || !known.states.containsKey(partition))
                        .count());
        ShareGroup group = known == null ? add(id, Map.of(), nowMillis) : known;
        group.idleMillis = 0;
        long epoch = table.nextEpoch();
        offsets.forEach((partition, offset) -> {
            table.restart(group, partition, epoch, offset);
            ResetFilter filter = filters.get(partition);
            if (filter != null) {
                StoredState state = Objects.requireNonNull(group.states.get(partition));
                filter.pages().forEach((number, page) -> table.putPage(state, number, page));
                table.put(state, state.head);
            }
        });
        added.onRead(group, offsets.keySet());
        return table.decide(true);
    }

    /** The read position is negative if the group has not read the partition. */
    public ShareDecision<SavedState> exportState(ShareKey key) {
        return table.decide(StateCopies.portable(StateTransfer.export(table.require(key.group()), key.partition())));
    }

    /** Merges a state into that of a group without members, and returns whether the group was ahead of it. */
    public ShareDecision<Boolean> importState(ShareKey key, SavedState state, boolean replace) {
        requireNotDeleted(key.partition());
        ShareGroup group = table.require(key.group());
        requireNoMembers(group);
        boolean ahead = StateTransfer.store(table, group, key.partition(), state, replace);
        added.onRead(group, List.of(key.partition()));
        return table.decide(ahead);
    }

    /** Removes the state of a group without members in these topics. */
    public ShareDecision<Boolean> deleteOffsets(GroupId id, Set<TopicId> topics) {
        ShareGroup group = table.require(id);
        requireNoMembers(group);
        added.unfollow(group, topics);
        removeStates(group, topics);
        return table.decide(true);
    }

    /** Deletes a group without members, with its settings and state. */
    public ShareDecision<Boolean> delete(GroupId id) {
        ShareGroup group = table.require(id);
        requireNoMembers(group);
        table.remove(group);
        return table.decide(true);
    }

    public ShareGroupDescription describe(GroupId id) {
        return table.require(id).describe();
    }

    /** All groups, by name. */
    public List<ShareGroupDescription> list() {
        return table.groups().stream()
                .map(ShareGroup::describe)
                .sorted(Comparator.comparing(ShareGroupDescription::group))
                .toList();
    }

    // ---- upkeep

    /** The groups that have had no members and no progress for this long. */
    public Set<GroupId> idleFor(long millis) {
        return table.groups().stream()
                .filter(group -> group.idleMillis >= millis)
                .map(group -> group.id)
                .collect(Collectors.toSet());
    }

    /** The topics in which any group has a state. */
    public Set<TopicId> topics() {
        Set<TopicId> topics = new HashSet<>();
        table.groups().forEach(group -> group.states.keySet().forEach(partition -> topics.add(partition.topic())));
        return topics;
    }

    /**
     * The states that may have pending dead letters, and that the partition's current leader has not written. A
     * take-over proves nothing, because its response may be lost.
     *
     * @param leaderEpochs returns the current leader epoch of a partition, or -1 if it has no leader
     */
    public List<ShareKey> unattended(ToLongFunction<PartitionId> leaderEpochs) {
        return table.groups().stream()
                .filter(group -> group.settings().deadLetterTopic() != null)
                .flatMap(group -> group.states.values().stream()
                        .filter(state -> state.head.unfinished() > 0
                                && !state.head.isWrittenSince(leaderEpochs.applyAsLong(state.partition)))
                        .map(state -> new ShareKey(group.id, state.partition)))
                .toList();
    }

    /** As {@link #onTopics}, for topics whose deletion the coordinator has missed. */
    public ShareDecision<Boolean> forgetTopics(Set<TopicId> deleted) {
        removeTopics(deleted);
        return table.decide(true);
    }

    // ---- events

    /**
     * The topics have changed. Groups read added partitions of their topics from the start. A group that has lost its
     * last topic is removed, unless it has members, or settings that a worker would not create again.
     *
     * @param deleted the topics that are deleted for certain, not merely absent
     */
    public ShareDecision<Boolean> onTopics(List<TopicShape> topics, Set<TopicId> deleted) {
        deletedTopics = deleted;
        members.onCatalog(topics);
        states.onCatalog(topics);
        removeTopics(deleted);
        added.onCatalog(topics);
        return table.decide(true);
    }

    /**
     * Fences all owners from before a forced recovery of the coordinator partition.
     *
     * @param recoveryEpoch the metadata index of the last recovery, which no later leader epoch is below; 0 for none
     */
    public void onRecovery(long recoveryEpoch) {
        states.onRecovery(recoveryEpoch);
    }

    /** Ends sessions, and removes groups that hold nothing. Call about once per second. */
    public ShareDecision<Boolean> onTick(long nowMillis) {
        long now = clock.at(nowMillis);
        long sinceLastTick = now - lastTickMillis;
        lastTickMillis = now;
        for (ShareGroup group : table.groups()) {
            members.expire(group, now);
            group.idleMillis = group.members.isEmpty() ? group.idleMillis + sinceLastTick : 0;
            if (!group.isUnused() || !group.storedSettings().isEmpty()) {
                group.usedMillis = now;
            } else if (now - group.usedMillis >= UNUSED_MILLIS) {
                table.remove(group);
            }
        }
        return table.decide(true);
    }

    private ShareGroup add(GroupId id, Map<String, String> settings, long nowMillis) {
        var group = new ShareGroup(id, settings);
        group.usedMillis = clock.at(nowMillis);
        table.put(group);
        return group;
    }

    private void fenceOwners(ShareGroup group) {
        long epoch = table.nextEpoch();
        group.states.values().forEach(state -> table.put(state, state.head.fenced(epoch)));
    }

    private void removeTopics(Set<TopicId> deleted) {
        for (ShareGroup group : table.groups()) {
            if (removeStates(group, deleted) && group.isUnused() && hasDefaultSettings(group)) {
                table.remove(group);
            }
        }
    }

    /** Returns whether the group had a state in these topics. */
    private boolean removeStates(ShareGroup group, Set<TopicId> topics) {
        List<StoredState> removed = group.states.values().stream()
                .filter(state -> topics.contains(state.partition.topic()))
                .toList();
        removed.forEach(state -> table.remove(group, state));
        if (!removed.isEmpty()) {
            group.deferredTopics = group.deferredTopics.stream()
                    .filter(topic -> !topics.contains(topic))
                    .collect(Collectors.toUnmodifiableSet());
        }
        return !removed.isEmpty();
    }

    private static boolean hasDefaultSettings(ShareGroup group) {
        Map<String, String> settings = ShareSettingCatalogue.withoutInternal(group.storedSettings());
        return settings.isEmpty() || settings.equals(ShareSettingCatalogue.NATIVE_DEFAULTS);
    }

    private static ShareSettings validate(Map<String, String> stored) {
        ShareSettings settings = ShareSettingCatalogue.parse(stored);
        long bytes = ShareSettingCatalogue.withoutRoles(stored).entrySet().stream()
                .mapToLong(setting -> (setting.getKey() + setting.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        if (bytes > MAX_SETTINGS_BYTES) {
            throw new ShareException(
                    ShareError.INVALID_SETTING,
                    "The settings of a share group must have at most " + MAX_SETTINGS_BYTES + " bytes in total.");
        }
        return settings;
    }

    private void requireNotDeleted(PartitionId partition) {
        if (deletedTopics.contains(partition.topic())) {
            throw new ShareException(
                    ShareError.UNKNOWN_PARTITION, "The topic with the id " + partition.topic() + " was deleted.");
        }
    }

    static void requireNoMembers(ShareGroup group) {
        if (!group.members.isEmpty()) {
            throw new ShareException(
                    ShareError.GROUP_NOT_EMPTY,
                    "Share group " + group.id + " has " + group.members.size()
                            + (group.members.size() == 1 ? " active member." : " active members."));
        }
    }
}
