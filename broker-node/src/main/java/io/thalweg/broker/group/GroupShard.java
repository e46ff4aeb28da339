package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All groups of one coordinator partition, at its leader. Holds the committed table plus what was decided since; the
 * caller appends a decision's rows at once and runs its effects when they are committed. If an append fails, or the
 * leadership moves, the shard is thrown away: the next one is restored from the committed table. Called by one thread
 * (the partition's loop). Times are milliseconds of any steady clock.
 */
public final class GroupShard {
    /** Without a tick for so long, it was this process that stood still, and heartbeats may wait to be read. */
    private static final long STANDSTILL_MILLIS = 3_000;

    private static final long NEVER = Long.MIN_VALUE;

    private final ReadRights rights;
    private final ClassicGroups classic;
    private final TopicExpansion expansion;
    private final NavigableMap<GroupId, ConsumerGroup> groups = new TreeMap<>();
    private final PendingOffsets pending = new PendingOffsets();
    private final RecentRemovals removals = new RecentRemovals();
    /** By id, in the order in which they were told. */
    private Map<TopicId, TopicShape> catalog = Map.of();

    Map<String, TopicShape> topicsByName = Map.of();
    private Predicate<GroupId> isShareGroup = name -> false;
    private CommitObserver observer = CommitObserver.NONE;
    private long lastTickMillis = NEVER;

    /** @param rights asked for each assignment; call {@link #onCatalog} when they have changed */
    public GroupShard(ReadRights rights) {
        this(rights, new NoClassicGroups());
    }

    /** A shard that shares its groups' names and offsets with classic members. */
    public GroupShard(ReadRights rights, ClassicGroups classic) {
        this.rights = rights;
        this.classic = classic;
        this.expansion = new TopicExpansion(groups.values(), this::group, classic);
    }

    /** Refuses members and offsets for the names of share groups. */
    public void excludeNames(Predicate<GroupId> shareGroups) {
        isShareGroup = shareGroups;
    }

    /** Called before the first row is restored. */
    public void observeCommits(CommitObserver commits) {
        observer = commits;
    }

    public boolean isShareGroup(GroupId id) {
        return isShareGroup.test(id);
    }

    /** Whether a consumer group has this name, or will have it if an open transaction commits. */
    public boolean usesName(GroupId id) {
        return exists(id) || pending.hasGroup(id);
    }

    /** Restores one row of the committed table; before the first other call. */
    public void restore(byte[] key, byte[] value, long nowMillis) {
        if (PendingOffsetRows.owns(key)) {
            PendingOffsetRows.restore(key, value, pending);
            return;
        }
        GroupRows.decode(key, value, new GroupRestore(this::group, expansion, nowMillis));
    }

    /** The topics that exist now. Assignments follow; new topics and added partitions are read from their start. */
    public GroupDecision onCatalog(List<TopicShape> topics) {
        return onCatalog(topics, StateBudget.UNLIMITED);
    }

    public GroupDecision onCatalog(List<TopicShape> topics, StateBudget budget) {
        Map<TopicId, TopicShape> before = catalog;
        catalog = new LinkedHashMap<>();
        topicsByName = new HashMap<>();
        for (TopicShape topic : topics) {
            catalog.put(topic.id(), topic);
            topicsByName.put(topic.name(), topic);
        }
        var decision = new DecisionBuilder();
        expansion.onCatalog(before, topics, budget, decision);
        groups.values().forEach(group -> group.reconcile(catalog, decision));
        return decision.build();
    }

    /** As {@link TopicExpansion#nextUid}. */
    public int nextUid() {
        return expansion.nextUid();
    }

    /** Forgets the offsets of topics that are deleted for certain (a tombstone, not mere absence). */
    public GroupDecision onTopicsDeleted(Set<TopicId> deleted) {
        var decision = new DecisionBuilder();
        pending.discard(entry -> deleted.contains(entry.partition().topic()), decision);
        for (ConsumerGroup group : List.copyOf(groups.values())) {
            List.copyOf(group.offsets().keySet()).stream()
                    .filter(partition -> deleted.contains(partition.topic()))
                    .forEach(partition -> group.forgetOffset(partition, decision));
            forgetIfEmpty(group);
        }
        return decision.build();
    }

    /** A member joins or comes back on a new stream; an older stream of the same member ends. */
    public GroupDecision onJoin(JoinRequest request, MemberConnection connection, long nowMillis) {
        if (isShareGroup(request.group())) {
            return GroupDecision.refused(GroupRejection.shareGroup(request.group()));
        }
        int others = classic.size(request.group());
        if (others > 0) {
            return GroupDecision.refused(GroupRejection.classicMembers(request.group(), others));
        }
        ConsumerGroup group = group(request.group());
        GroupDecision decision = StreamProtocol.join(group, request, connection, catalog, removals, nowMillis);
        forgetIfEmpty(group);
        return decision;
    }

    /** The member is alive on that stream. The report replaces its previous one. */
    public void onHeartbeat(
            GroupId groupId, MemberId member, MemberConnection connection, MemberReport report, long nowMillis) {
        ConsumerGroup group = groups.get(groupId);
        if (group != null) {
            group.heard(member, connection, report, nowMillis);
        }
    }

    /** A member without a stream joins, stays or leaves. */
    public Answered<HeartbeatAnswer> onMemberHeartbeat(HeartbeatRequest request, long nowMillis) {
        int others = classic.size(request.group());
        if ((others > 0 || isShareGroup(request.group())) && request.epoch() == HeartbeatRequest.JOIN) {
            GroupRejection why = others > 0
                    ? GroupRejection.classicMembers(request.group(), others)
                    : GroupRejection.shareGroup(request.group());
            return new Answered<>(
                    GroupDecision.NOTHING, HeartbeatAnswer.refused(HeartbeatError.GROUP_ID_NOT_FOUND, why.message()));
        }
        return byHeartbeatRules(request.group(), rules -> {
            HeartbeatAnswer answer = rules.onHeartbeat(request, nowMillis);
            if (answer.error() == HeartbeatError.NONE) {
                rules.storeType(classic);
            }
            return answer;
        });
    }

    /** The group has classic members, so it loses the consumer type. */
    public GroupDecision onClassicJoin(GroupId groupId) {
        ConsumerGroup group = group(groupId);
        var decision = new DecisionBuilder();
        group.resetIdle(decision);
        group.setConsumerType(false, decision);
        forgetIfEmpty(group);
        return decision.build();
    }

    /** Commits positions of a member without a stream. */
    public Answered<HeartbeatError> onHeartbeatCommit(
            GroupId groupId, MemberId member, long memberEpoch, Map<PartitionId, CommittedOffset> offsets) {
        Answered<HeartbeatError> answered =
                byHeartbeatRules(groupId, rules -> rules.onCommit(member, memberEpoch, offsets));
        if (answered.answer() != HeartbeatError.NONE) {
            return answered;
        }
        var decision = new DecisionBuilder();
        decision.add(answered.decision());
        pending.discard(groupId, offsets.keySet(), decision);
        return new Answered<>(decision.build(), HeartbeatError.NONE);
    }

    /** Whether a member without a stream may commit these partitions. */
    public HeartbeatError checkHeartbeatCommit(
            GroupId groupId, MemberId member, long memberEpoch, Set<PartitionId> partitions) {
        return byHeartbeatRules(groupId, rules -> rules.checkCommit(member, memberEpoch, partitions))
                .answer();
    }

    private <T> Answered<T> byHeartbeatRules(GroupId groupId, Function<HeartbeatProtocol, T> request) {
        ConsumerGroup group = group(groupId);
        var decision = new DecisionBuilder();
        T answer = request.apply(new HeartbeatProtocol(group, catalog, new HeartbeatBudget(groups.values()), decision));
        forgetIfEmpty(group);
        return new Answered<>(decision.build(), answer);
    }

    /** The member processes only what the assignment of that epoch lists; what it gave up is free for others. */
    public GroupDecision onConfirmed(GroupId groupId, MemberId memberId, long memberEpoch) {
        ConsumerGroup group = groups.get(groupId);
        return group == null ? GroupDecision.NOTHING : StreamProtocol.confirm(group, memberId, memberEpoch, catalog);
    }

    /**
     * The member leaves; its partitions are free at once. Ends its stream, unless that is the one on which it leaves.
     */
    public GroupDecision onLeave(GroupId groupId, MemberId member, MemberConnection connection) {
        ConsumerGroup group = group(groupId);
        GroupRejection reason = connection.equals(group.connectionOf(member)) ? null : StreamProtocol.SESSION_ENDED;
        return dismiss(group, List.of(member), "left", id -> reason);
    }

    /** An administrator removes members, whose partitions are free at once. */
    public GroupDecision onRemove(GroupId groupId, List<MemberId> members, long nowMillis) {
        ConsumerGroup group = group(groupId);
        members.stream()
                .flatMap(id -> Stream.ofNullable(group.member(id)))
                .forEach(member -> removals.add(groupId, member.origin(), nowMillis));
        return dismiss(group, members, "was removed on request", id -> GroupRejection.removedMember(groupId, id));
    }

    /** The stream broke; the member's session runs on for its timeout. */
    public void onDisconnected(GroupId groupId, MemberId member, MemberConnection connection, long nowMillis) {
        ConsumerGroup group = groups.get(groupId);
        if (group != null) {
            group.disconnected(member, connection, nowMillis);
        }
    }

    /** Counts as a tick, so that restored sessions are also prolonged if the first tick comes late. */
    public void start(long nowMillis) {
        lastTickMillis = nowMillis;
    }

    /** Ends the sessions of members that were silent too long. Call about once per second or more often. */
    public GroupDecision onTick(long nowMillis) {
        if (lastTickMillis != NEVER && nowMillis - lastTickMillis > STANDSTILL_MILLIS) {
            long stoodStill = nowMillis - lastTickMillis;
            groups.values().forEach(group -> group.prolong(stoodStill, nowMillis));
        }
        lastTickMillis = nowMillis;
        var decision = new DecisionBuilder();
        for (ConsumerGroup group : List.copyOf(groups.values())) {
            List<MemberId> expired = group.expired(nowMillis);
            if (!expired.isEmpty()) {
                String note = "was removed: its session timed out";
                decision.add(dismiss(group, expired, note, id -> StreamProtocol.SESSION_ENDED));
            }
            group.checkStalls(nowMillis, decision);
            group.expireType(nowMillis, decision);
            forgetIfEmpty(group);
        }
        return decision.build();
    }

    private GroupDecision dismiss(
            ConsumerGroup group,
            List<MemberId> leaving,
            String note,
            Function<MemberId, @Nullable GroupRejection> why) {
        var decision = new DecisionBuilder();
        leaving.forEach(member -> StreamProtocol.dismiss(group, member, note, why.apply(member), decision));
        group.reconcile(catalog, decision);
        forgetIfEmpty(group);
        return decision.build();
    }

    /**
     * Commits positions. A member commits what it owns under its epoch; a caller without a member id may commit only
     * while the group has no members. Either all positions are stored or none. Those of deleted topics are
     * ignored, because a member's last commit may still name them.
     *
     * @param member null for a commit from outside
     */
    public GroupDecision onCommit(
            GroupId groupId, @Nullable MemberId member, long memberEpoch, Map<PartitionId, CommittedOffset> offsets) {
        if (isShareGroup(groupId)) {
            return GroupDecision.refused(GroupRejection.shareGroup(groupId));
        }
        if (member == null && classic.size(groupId) > 0) {
            return GroupDecision.refused(GroupRejection.notEmpty(groupId, classic.size(groupId)));
        }
        return commit(groupId, member, memberEpoch, offsets);
    }

    /** Records the sequence number of a commit, if it has one. Returns false if a later commit has overtaken it. */
    public boolean admitCommit(GroupId groupId, @Nullable MemberId member, long sequence) {
        ConsumerGroup group = groups.get(groupId);
        return sequence == 0 || member == null || group == null || group.admitCommit(member, sequence);
    }

    /** Commits positions of a classic member, whose generation the caller has checked. */
    public GroupDecision onClassicCommit(GroupId groupId, Map<PartitionId, CommittedOffset> offsets) {
        return commit(groupId, null, 0, offsets);
    }

    private GroupDecision commit(
            GroupId groupId, @Nullable MemberId member, long memberEpoch, Map<PartitionId, CommittedOffset> offsets) {
        ConsumerGroup group = group(groupId);
        var rule = new OffsetCommitRule(group, catalog);
        GroupRejection refusal = rule.refusal(member, memberEpoch, offsets.keySet());
        var decision = new DecisionBuilder();
        if (refusal == null) {
            rule.kept(member, offsets).forEach(kept -> group.commit(kept.getKey(), kept.getValue(), decision));
            pending.discard(groupId, offsets.keySet(), decision);
        }
        forgetIfEmpty(group);
        return refusal == null ? decision.build() : GroupDecision.refused(refusal);
    }

    /** Why a member may not commit these partitions; null if it may. With no partitions, it must only exist. */
    public @Nullable GroupRejection checkCommit(
            GroupId groupId, MemberId member, long memberEpoch, Set<PartitionId> partitions) {
        ConsumerGroup group = groups.get(groupId);
        return group == null
                ? GroupRejection.unknownMember(groupId, member.value())
                : new OffsetCommitRule(group, catalog).refusal(member, memberEpoch, partitions);
    }

    public PendingOffsets pendingOffsets() {
        return pending;
    }

    public OffsetSnapshot snapshotOffsets() {
        return new OffsetSnapshot(groups, pending);
    }

    /** A transaction has ended: its pending offsets are committed or dropped. The decision always has a row. */
    public GroupDecision onMarker(TransactionMarker marker) {
        var decision = new DecisionBuilder();
        pending.groupsOf(marker)
                .flatMap(id -> Stream.ofNullable(groups.get(id)))
                .forEach(group -> group.resetIdle(decision));
        pending.end(
                marker, entry -> group(entry.group()).commit(entry.partition(), entry.offset(), decision), decision);
        return decision.build();
    }

    /**
     * Committed positions, all of them or those of {@code partitions}; only what earlier decisions have committed is
     * certain.
     */
    public SortedMap<PartitionId, CommittedOffset> offsets(GroupId groupId, Set<PartitionId> partitions) {
        ConsumerGroup group = groups.get(groupId);
        SortedMap<PartitionId, CommittedOffset> found = new TreeMap<>(PartitionOrder.BY_TOPIC_AND_INDEX);
        if (group != null) {
            found.putAll(group.offsets());
            if (!partitions.isEmpty()) {
                found.keySet().retainAll(partitions);
            }
        }
        return found;
    }

    /** Sets positions of a group without members, creating it if needed. */
    public GroupDecision onReset(GroupId groupId, Map<PartitionId, CommittedOffset> offsets) {
        return onCommit(groupId, null, 0, offsets);
    }

    /** Removes a group without members. */
    public GroupDecision onDelete(GroupId groupId) {
        if (!exists(groupId)) {
            return GroupDecision.refused(GroupRejection.notFound(groupId));
        }
        if (size(groupId) > 0) {
            return GroupDecision.refused(GroupRejection.notEmpty(groupId, size(groupId)));
        }
        ConsumerGroup group = group(groupId);
        GroupRejection refusal = ResolvedGroups.refusalOfDeletion(group, _ -> true, catalog);
        if (refusal != null) {
            return GroupDecision.refused(refusal);
        }
        var decision = new DecisionBuilder();
        List.copyOf(group.offsets().keySet()).forEach(partition -> group.forgetOffset(partition, decision));
        group.setConsumerType(false, decision);
        pending.discard(groupId, pending.among(groupId, Set.of()), decision);
        groups.remove(groupId);
        classic.forget(groupId).forEach(decision::row);
        return decision.build();
    }

    /** Removes the positions in these partitions, but for those of {@link #subscribedAmong subscribed} topics. */
    public GroupDecision onDeleteOffsets(GroupId groupId, Set<PartitionId> partitions) {
        if (!exists(groupId)) {
            return GroupDecision.refused(GroupRejection.notFound(groupId));
        }
        if (classic.subscribed(groupId).isEmpty()) {
            return GroupDecision.refused(GroupRejection.notEmpty(groupId, size(groupId)));
        }
        Set<TopicId> kept = subscribedAmong(groupId, partitions);
        var decision = new DecisionBuilder();
        ConsumerGroup group = group(groupId);
        GroupRejection refusal = ResolvedGroups.refusalOfDeletion(group, partitions::contains, catalog);
        if (refusal != null) {
            return GroupDecision.refused(refusal);
        }
        List<PartitionId> removed = partitions.stream()
                .filter(partition -> !kept.contains(partition.topic()))
                .sorted(PartitionOrder.BY_TOPIC_AND_INDEX)
                .toList();
        removed.stream()
                .filter(partition -> group.offsets().containsKey(partition))
                .forEach(partition -> group.forgetOffset(partition, decision));
        pending.discard(groupId, removed, decision);
        forgetIfEmpty(group);
        return decision.build();
    }

    /** The topics of these partitions to which a member of either kind subscribes. */
    public Set<TopicId> subscribedAmong(GroupId groupId, Set<PartitionId> partitions) {
        ConsumerGroup group = groups.get(groupId);
        Set<String> names = classic.subscribed(groupId).orElse(Set.of());
        return partitions.stream()
                .map(PartitionId::topic)
                .distinct()
                .flatMap(topic -> Stream.ofNullable(catalog.get(topic)))
                .filter(topic -> names.contains(topic.name()) || (group != null && group.subscribesTo(topic)))
                .map(TopicShape::id)
                .collect(Collectors.toSet());
    }

    /** How many members the group has, of either kind. */
    public int size(GroupId groupId) {
        ConsumerGroup group = groups.get(groupId);
        return classic.size(groupId) + (group == null ? 0 : group.members().size());
    }

    /** Whether the group has a member, other than a classic one, with this id or this static id. */
    public boolean hasMember(GroupId groupId, MemberId member, String staticId) {
        ConsumerGroup group = groups.get(groupId);
        return group != null && (group.member(member) != null || group.staticMember(staticId) != null);
    }

    public @Nullable CommittedOffset offset(GroupId groupId, PartitionId partition) {
        ConsumerGroup group = groups.get(groupId);
        return group == null ? null : group.offsets().get(partition);
    }

    /** Whether the group has a committed position. */
    public boolean hasOffsets(GroupId groupId) {
        ConsumerGroup group = groups.get(groupId);
        return group != null && !group.offsets().isEmpty();
    }

    /** One group, or null if there is none of that name. */
    public @Nullable GroupDescription describe(GroupId groupId) {
        return exists(groupId) ? description(groupId) : null;
    }

    /** The first wanted groups of this shard, by name. */
    public List<GroupDescription> describeAll(Predicate<GroupId> wanted, int limit) {
        return Stream.concat(groups.keySet().stream(), classic.ids().stream())
                .filter(wanted)
                .sorted()
                .distinct()
                .limit(limit)
                .map(this::description)
                .collect(Collectors.toList());
    }

    private GroupDescription description(GroupId id) {
        ConsumerGroup group = Objects.requireNonNullElseGet(
                groups.get(id), () -> new ConsumerGroup(id, rights, this::nextUid, observer));
        return group.describe(group.members().isEmpty() ? classic.describe(id, topicsByName) : null);
    }

    Map<TopicId, TopicShape> catalog() {
        return catalog;
    }

    NavigableMap<GroupId, ConsumerGroup> groups() {
        return groups;
    }

    private boolean exists(GroupId id) {
        return groups.containsKey(id) || classic.ids().contains(id);
    }

    ConsumerGroup group(GroupId id) {
        return groups.computeIfAbsent(id, name -> new ConsumerGroup(name, rights, this::nextUid, observer));
    }

    private void forgetIfEmpty(ConsumerGroup group) {
        if (group.isEmpty()) {
            groups.remove(group.id());
        }
    }
}
