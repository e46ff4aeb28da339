package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One group at its coordinator: stored members and offsets, and the sessions of the members' streams, which are not
 * stored (a new coordinator gives every member one session timeout to come back). Used by one thread.
 */
final class ConsumerGroup {
    /** A member's stream, if it has one, and until when it may be silent. */
    private record Session(@Nullable MemberConnection connection, long deadlineMillis) {}

    private static final int HEARTBEATS_PER_SESSION = 3;
    /** How long tools still see a group of the consumer type that has neither members nor offsets. */
    static final int UNUSED_MILLIS = 600_000;

    private static final long IN_USE = Long.MAX_VALUE;

    /** What the coordinator stores for an added partition. */
    static final CommittedOffset START = new CommittedOffset(0, -1, "");

    private final GroupId id;
    private final ReadRights rights;
    private final IntSupplier nextUid;
    private final CommitObserver observer;
    private final SortedMap<MemberId, GroupMember> members = new TreeMap<>();
    private SortedMap<PartitionId, CommittedOffset> offsets = new TreeMap<>(PartitionOrder.BY_TOPIC_AND_INDEX);
    private final Map<MemberId, Session> sessions = new HashMap<>();
    private final Map<MemberId, Long> commitSequences = new HashMap<>();
    private final Map<MemberId, HeartbeatSession> heartbeats = new HashMap<>();
    private final StallTracker stalls = new StallTracker();
    private final SplitHolds holds = new SplitHolds(this::owned, this::kafkaOwner);

    /** Whether a description refers to {@link #offsets}, which must then be copied before a change. */
    private boolean offsetsShared;

    private long heartbeatBytes;
    /** Whether the group has had heartbeat members, and no classic ones since. */
    private boolean consumerType;

    private long unusedSinceMillis = IN_USE;

    /** Null until {@link GroupExpiry} has seen the group unused. */
    private @Nullable IdleTime idle;

    /** @param nextUid as {@link TopicExpansion#nextUid} */
    ConsumerGroup(GroupId id, ReadRights rights, IntSupplier nextUid, CommitObserver observer) {
        this.id = id;
        this.rights = rights;
        this.nextUid = nextUid;
        this.observer = observer;
    }

    SplitHolds holds() {
        return holds;
    }

    GroupId id() {
        return id;
    }

    Collection<GroupMember> members() {
        return Collections.unmodifiableCollection(members.values());
    }

    SortedMap<PartitionId, CommittedOffset> offsets() {
        return Collections.unmodifiableSortedMap(offsets);
    }

    /** What its heartbeat members count for in the {@link HeartbeatBudget}. */
    long heartbeatBytes() {
        return heartbeatBytes;
    }

    boolean isEmpty() {
        return members.isEmpty() && offsets.isEmpty() && !consumerType && idle == null;
    }

    @Nullable
    IdleTime idle() {
        return idle;
    }

    void setIdle(IdleTime value) {
        idle = value;
    }

    /** Call before adding the rows of a use, because a failure can leave only the first rows of a large decision. */
    void resetIdle(DecisionBuilder decision) {
        if (idle != null && idle.isStored()) {
            decision.row(GroupRows.idle(id, null));
        }
        idle = null;
    }

    boolean hasConsumerType() {
        return consumerType;
    }

    void restoreConsumerType() {
        consumerType = true;
    }

    void setConsumerType(boolean value, DecisionBuilder decision) {
        if (consumerType != value) {
            consumerType = value;
            decision.row(GroupRows.consumerType(id, value));
        }
    }

    /** Removes the type, and with it the group, once it has had no members or offsets for {@link #UNUSED_MILLIS}. */
    void expireType(long nowMillis, DecisionBuilder decision) {
        if (!members.isEmpty() || !offsets.isEmpty()) {
            unusedSinceMillis = IN_USE;
        } else if (unusedSinceMillis == IN_USE) {
            unusedSinceMillis = nowMillis;
        } else if (nowMillis - unusedSinceMillis >= UNUSED_MILLIS) {
            setConsumerType(false, decision);
        }
    }

    /** A snapshot of the offsets, without the negative ones. Copy-on-write keeps a list of all groups small. */
    SortedMap<PartitionId, CommittedOffset> positions() {
        if (offsets.values().stream().allMatch(CommittedOffset::isPosition)) {
            return snapshot();
        }
        SortedMap<PartitionId, CommittedOffset> positions = new TreeMap<>(offsets);
        positions.values().removeIf(offset -> !offset.isPosition());
        return positions;
    }

    /** All offsets, in constant time. Later changes do not affect the result. */
    SortedMap<PartitionId, CommittedOffset> snapshot() {
        offsetsShared = true;
        return offsets();
    }

    private SortedMap<PartitionId, CommittedOffset> writableOffsets() {
        if (offsetsShared) {
            offsets = new TreeMap<>(offsets);
            offsetsShared = false;
        }
        return offsets;
    }

    /** A copy, since other threads read it. */
    GroupDescription describe(@Nullable ClassicDescription classic) {
        GroupState state = classic == null ? state() : classic.state().asGroupState();
        return new GroupDescription(
                id,
                state,
                List.copyOf(members()),
                stalls.current(),
                stalls.retries(),
                positions(),
                consumerType,
                classic,
                classic == null ? holds.summary() : classic.holds());
    }

    GroupState state() {
        if (members.isEmpty()) {
            return GroupState.EMPTY;
        }
        boolean stable = members.values().stream().allMatch(GroupMember::confirmed);
        return stable ? GroupState.STABLE : GroupState.ASSIGNING;
    }

    @Nullable
    GroupMember member(MemberId member) {
        return members.get(member);
    }

    @Nullable
    GroupMember staticMember(String staticId) {
        return members.values().stream()
                .filter(member -> !staticId.isEmpty() && member.staticId().equals(staticId))
                .findFirst()
                .orElse(null);
    }

    /** Restores a stored member after the coordinator moved; its session starts now, without a stream. */
    void restore(GroupMember member, long nowMillis) {
        heartbeatBytes += HeartbeatBudget.bytes(member) - HeartbeatBudget.bytes(members.put(member.id(), member));
        renew(member, nowMillis);
    }

    /** The session of a member without a stream starts anew. */
    void renew(GroupMember member, long nowMillis) {
        sessions.put(member.id(), new Session(null, nowMillis + member.origin().sessionTimeoutMillis()));
    }

    boolean admitCommit(MemberId member, long sequence) {
        return !members.containsKey(member) || commitSequences.merge(member, sequence, Math::max) == sequence;
    }

    HeartbeatSession heartbeatsOf(GroupMember member) {
        return heartbeats.computeIfAbsent(member.id(), unknown -> new HeartbeatSession(member));
    }

    void restore(PartitionId partition, CommittedOffset offset) {
        writableOffsets().put(partition, offset);
    }

    void put(GroupMember member, DecisionBuilder decision) {
        resetIdle(decision);
        heartbeatBytes += HeartbeatBudget.bytes(member) - HeartbeatBudget.bytes(members.put(member.id(), member));
        stalls.onChanged(member);
        decision.put(id, member);
    }

    void remove(MemberId member, DecisionBuilder decision) {
        heartbeatBytes -= HeartbeatBudget.bytes(members.remove(member));
        sessions.remove(member);
        commitSequences.remove(member);
        heartbeats.remove(member);
        stalls.forget(member);
        if (members.isEmpty()) {
            holds.clear();
        }
        decision.remove(id, member);
    }

    void commit(PartitionId partition, CommittedOffset offset, DecisionBuilder decision) {
        CommittedOffset former = offsets.get(partition);
        if (former != null) {
            observer.beforeCommit(id, partition, former, offset).forEach(decision::row);
        }
        resetIdle(decision);
        store(partition, offset, decision);
    }

    private void store(PartitionId partition, CommittedOffset offset, DecisionBuilder decision) {
        writableOffsets().put(partition, offset);
        decision.put(id, partition, offset, nextUid.getAsInt());
    }

    void forgetOffset(PartitionId partition, DecisionBuilder decision) {
        writableOffsets().remove(partition);
        if (offsets.isEmpty()) {
            resetIdle(decision);
        }
        decision.remove(id, partition);
        // If only older rows of the topic remained, the next coordinator would take the partition for a new one.
        var rest = offsets.tailMap(new PartitionId(partition.topic(), 0))
                .entrySet()
                .iterator();
        var kept = rest.hasNext() ? rest.next() : null;
        if (kept != null && kept.getKey().topic().equals(partition.topic())) {
            decision.put(id, kept.getKey(), kept.getValue(), nextUid.getAsInt());
        }
    }

    void connected(GroupMember member, MemberConnection connection, long nowMillis) {
        sessions.put(
                member.id(), new Session(connection, nowMillis + member.origin().sessionTimeoutMillis()));
    }

    @Nullable
    MemberConnection connectionOf(MemberId member) {
        Session session = sessions.get(member);
        return session == null ? null : session.connection();
    }

    /** The member was heard on that stream. A stream that is not the member's present one renews nothing. */
    void heard(MemberId member, MemberConnection connection, MemberReport report, long nowMillis) {
        GroupMember stored = members.get(member);
        if (stored != null && connection.equals(connectionOf(member))) {
            connected(stored, connection, nowMillis);
            stalls.onHeartbeat(member, report);
        }
    }

    void checkStalls(long nowMillis, DecisionBuilder decision) {
        stalls.onTick(id, members.values(), nowMillis, decision);
    }

    /** The stream broke: the member has one session timeout to come back. */
    void disconnected(MemberId member, MemberConnection connection, long nowMillis) {
        GroupMember stored = members.get(member);
        if (stored != null && connection.equals(connectionOf(member))) {
            sessions.put(member, new Session(null, nowMillis + stored.origin().sessionTimeoutMillis()));
        }
    }

    /** Nobody was listening for that long: it doesn't count as silence of the members. */
    void prolong(long millis, long nowMillis) {
        sessions.replaceAll((member, session) -> {
            GroupMember stored = members.get(member);
            long longest = nowMillis + (stored == null ? 0 : stored.origin().sessionTimeoutMillis());
            return new Session(session.connection(), Math.min(longest, session.deadlineMillis() + millis));
        });
    }

    List<MemberId> expired(long nowMillis) {
        List<MemberId> expired = new ArrayList<>();
        sessions.forEach((member, session) -> {
            if (session.deadlineMillis() <= nowMillis) {
                expired.add(member);
            }
        });
        Collections.sort(expired);
        return expired;
    }

    /**
     * A topic that the group reads was created or got more partitions. The group reads the new partitions from their
     * start, even if its consumers would start at the latest offset.
     */
    void grown(TopicShape topic, int before, DecisionBuilder decision) {

        topic.partitionIds()
                .skip(before)
                .filter(partition -> !offsets.containsKey(partition))
                .forEach(partition -> store(partition, START, decision));
    }

    /**
     * As {@link #grown}, for a new coordinator, which has no earlier catalog to compare with. Members hold every
     * subscribed partition that its predecessor knew, so the others were created during the failover. The exception
     * are children, which may have been held since before the group began.
     */
    void startUnassignedPartitions(Collection<TopicShape> catalog, DecisionBuilder decision) {
        Set<PartitionId> held = owned();
        members.values().stream()
                .filter(member -> !member.isOnProbation())
                .flatMap(member -> member.wanted(catalog, rights).stream())
                .distinct()
                .flatMap(topic ->
                        topic.partitionIds().filter(partition -> topic.growth().originOf(partition.index()) == null))
                .filter(partition -> !held.contains(partition) && !offsets.containsKey(partition))
                .forEach(partition -> commit(partition, START, decision));
    }

    private @Nullable String kafkaOwner(PartitionId partition) {
        return members.values().stream()
                .filter(member -> member.origin().sendsHeartbeats() && member.holds(partition))
                .map(member -> member.origin().clientId())
                .findAny()
                .orElse(null);
    }

    private Set<PartitionId> owned() {
        Set<PartitionId> owned = new HashSet<>();
        for (GroupMember member : members.values()) {
            owned.addAll(member.assigned().keySet());
            owned.addAll(member.revoking());
        }
        return owned;
    }

    /** Returns the held partitions. One that is still empty is read from its start, however late it is released. */
    private Set<PartitionId> hold(Collection<TopicShape> split, DecisionBuilder decision) {
        for (TopicShape topic : split) {
            topic.partitionIds()
                    .filter(partition -> topic.isUnopened(partition.index()) && !offsets.containsKey(partition))
                    .forEach(partition -> store(partition, START, decision));
        }
        return holds.decide(split, this::offsetOf);
    }

    @Nullable
    CommittedOffset offsetOf(PartitionId partition) {
        return offsets.get(partition);
    }

    boolean reads(TopicShape topic) {
        return offsets.keySet().stream().anyMatch(partition -> partition.topic().equals(topic.id()))
                || subscribesTo(topic);
    }

    boolean subscribesTo(TopicShape topic) {
        return members.values().stream()
                .anyMatch(member -> !member.wanted(List.of(topic), rights).isEmpty());
    }

    /** Moves partitions as far as they can be moved now, and tells the streams of members whose share changed. */
    void reconcile(Map<TopicId, TopicShape> catalog, DecisionBuilder decision) {
        reconcile(catalog, null, decision);
    }

    /** @param admitted a member that gets its first assignment, although its epoch is that of a probation */
    void reconcile(Map<TopicId, TopicShape> catalog, @Nullable MemberId admitted, DecisionBuilder decision) {
        takeVanished(catalog.keySet(), decision);
        Map<MemberId, GroupMember> active = new TreeMap<>(members);
        active.values()
                .removeIf(member -> member.isOnProbation() && !member.id().equals(admitted));
        if (active.isEmpty()) {
            return;
        }
        Map<MemberId, GroupMember> changed = Reconciliation.step(
                active,
                catalog.values(),
                GroupAssignor.chosenBy(active.values()),
                rights,
                split -> hold(split, decision));
        for (GroupMember member : changed.values()) {
            put(member, decision);
            tell(member, decision);
        }
    }

    /**
     * Takes the partitions of deleted topics away, as a step of its own: where a topic of the same name is there again,
     * consumers that compare names would take its partitions for the old ones and read on at the old position.
     */
    private void takeVanished(Set<TopicId> present, DecisionBuilder decision) {
        for (GroupMember member : List.copyOf(members.values())) {
            GroupMember left = member.withTopics(present);
            if (!left.equals(member)) {
                put(left, decision);
                tell(left, decision);
            }
        }
    }

    /** Sends a member its present assignment. */
    void tell(GroupMember member, DecisionBuilder decision) {
        MemberConnection connection = connectionOf(member.id());
        if (connection != null) {
            List<PartitionId> owned = List.copyOf(member.assigned().keySet());
            decision.effect(new GroupEffect.Assigned(connection, member.epoch(), owned));
        }
    }

    static int heartbeatIntervalMillis(MemberOrigin origin) {
        return Math.max(1, origin.sessionTimeoutMillis() / HEARTBEATS_PER_SESSION);
    }
}
