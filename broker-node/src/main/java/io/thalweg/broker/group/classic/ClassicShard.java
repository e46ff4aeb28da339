package io.thalweg.broker.group.classic;

import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.HeldGroups;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The classic groups of one coordinator partition, around the {@link GroupShard} that has their offsets and all other
 * members. It is used like that one: by one thread, restored from the committed table, thrown away when an append
 * fails. It writes rows of its own kinds only after a join. Times are milliseconds of any steady clock.
 */
public final class ClassicShard {
    private static final JoinRule.Refusal OTHER_MEMBERS = new JoinRule.Refusal(
            ClassicError.INCONSISTENT_GROUP_PROTOCOL,
            "the group has members that do not use the classic protocol; stop them first (the group keeps its committed"
                    + " offsets)");
    private static final JoinRule.Refusal SHARE_GROUP =
            new JoinRule.Refusal(ClassicError.INCONSISTENT_GROUP_PROTOCOL, "it is a share group; use another name");

    private final ClassicTable groups = new ClassicTable();
    private final OfferedIds offered = new OfferedIds();
    private final GroupShard shard;
    private final HeldGroups held;
    private final ListeningClock clock;
    private boolean delaying;

    public ClassicShard(ReadRights rights, long nowMillis) {
        this.shard = new GroupShard(rights, groups);
        this.held = new HeldGroups(shard);
        this.clock = new ListeningClock(nowMillis);
    }

    /** For all other calls, ticks included. */
    public GroupShard shard() {
        return shard;
    }

    /** Restores one row of the committed table, of any kind; before the first other call. */
    public void restore(byte[] key, byte[] value, long nowMillis) {
        if (ClassicRows.isClassic(key)) {
            ClassicRows.decode(key, value, groups);
        } else {
            shard.restore(key, value, nowMillis);
        }
    }

    /** Answered when the next generation begins, unless it is refused or needs none. */
    public ClassicDecision onJoin(ClassicJoin join, Ticket ticket, long nowMillis) {
        long now = clock.at(nowMillis);
        var decision = new ClassicDecision.Builder(shard.nextUid());
        ClassicGroup group = groups.get(join.group());
        groups.makeRoom(group, ClassicLimits.RESERVED_BYTES + join.profile().bytes(), decision);
        Optional<JoinRule.Refusal> refusal = refusal(join, group);
        if (refusal.isPresent()) {
            decision.note("Group %s: client '%s' at %s cannot join: %s"
                    .formatted(
                            group.id(),
                            join.profile().clientId(),
                            join.profile().host(),
                            refusal.get().why()));
            decision.answer(ticket, refusal.get().error());
        } else if (join.memberId().isEmpty()) {
            joinWithoutId(group, join, ticket, now, decision);
        } else {
            joinWithId(group, join, ticket, now, decision);
        }
        if (group.members().size() > 0) {
            decision.add(shard.onClassicJoin(group.id()));
        }
        delaying |= group.isDelayed();
        return decision.build();
    }

    /** Whether this is the first request of a member that replaces no other. */
    public boolean isFirstJoin(ClassicJoin join) {
        return join.memberId().isEmpty() && groups.get(join.group()).members().find(join.identity()) == null;
    }

    private Optional<JoinRule.Refusal> refusal(ClassicJoin join, ClassicGroup group) {
        if (shard.isShareGroup(group.id())) {
            return Optional.of(SHARE_GROUP);
        }
        return shard.size(group.id()) > group.members().size()
                ? Optional.of(OTHER_MEMBERS)
                : JoinRule.refusal(join, group, groups.roomBytes(group));
    }

    private void joinWithoutId(
            ClassicGroup group, ClassicJoin join, Ticket ticket, long now, ClassicDecision.Builder decision) {
        ClassicMember former = group.members().find(join.identity());
        if (former != null) {
            group.replace(former, join, ticket, now, decision);
        } else if (join.asksForId() && !join.profile().isStatic()) {
            offered.offer(group.id(), join.newMemberId(), now + join.profile().sessionTimeoutMillis());
            decision.answer(ticket, new ClassicAnswer.IdRequired(join.newMemberId()));
        } else {
            groups.keep(group).enter(join.newMemberId(), join, ticket, now, decision);
        }
    }

    private void joinWithId(
            ClassicGroup group, ClassicJoin join, Ticket ticket, long now, ClassicDecision.Builder decision) {
        ClassicError error = group.members().check(join.identity());
        if (error == ClassicError.NONE) {
            group.rejoin(group.members().checked(join.identity()), join, ticket, now, decision);
        } else if (!join.profile().isStatic() && offered.take(group.id(), join.memberId())) {
            groups.keep(group).enter(join.memberId(), join, ticket, now, decision);
        } else {
            decision.answer(ticket, error);
        }
    }

    /** Answered when the leader has sent the assignments, unless it is refused. */
    public ClassicDecision onSync(ClassicSync sync, Ticket ticket, long nowMillis) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        ClassicGroup group = groups.get(sync.group());
        group.sync(sync, ticket, Math.max(0, groups.roomBytes(group)), contextOf(group), clock.at(nowMillis), decision);
        return decision.build();
    }

    /** Renews a session, and tells the member if it must join again. */
    public ClassicDecision onHeartbeat(
            GroupId id, ClassicIdentity identity, int generation, Ticket ticket, long nowMillis) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        ClassicGroup group = groups.get(id);
        ClassicError error = group.hear(identity, generation, clock.at(nowMillis));
        boolean mustJoin = error == ClassicError.NONE && group.state() == ClassicState.PREPARING_REBALANCE;
        decision.answer(ticket, mustJoin ? ClassicError.REBALANCE_IN_PROGRESS : error);
        return decision.build();
    }

    /** Members leave, or are removed; one rebalance follows for all of them. */
    public ClassicDecision onLeave(GroupId id, List<ClassicIdentity> leaving, Ticket ticket, long nowMillis) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        List<ClassicError> outcomes = shard.size(id) > groups.size(id)
                ? removeOtherMembers(id, leaving, nowMillis, decision)
                : new ArrayList<>(groups.get(id).leave(leaving, clock.at(nowMillis), decision));
        for (int at = 0; at < leaving.size(); at++) {
            if (offered.take(id, leaving.get(at).memberId())) {
                outcomes.set(at, ClassicError.NONE);
            }
        }
        decision.answer(ticket, new ClassicAnswer.Left(outcomes));
        return decision.build();
    }

    /** Why {@link #onRemove} would remove nothing; null if the group has a member of any protocol with this id. */
    public @Nullable GroupRejection checkRemove(GroupId id, MemberId member) {
        if (shard.isShareGroup(id)) {
            return GroupRejection.shareGroup(id);
        }
        var identity = new ClassicIdentity(member.value(), "");
        if (shard.hasMember(id, member, "") || groups.get(id).members().find(identity) != null) {
            return null;
        }
        return shard.describe(id) == null ? GroupRejection.notFound(id) : GroupRejection.noMember(id, member);
    }

    /** An administrator removes a member of any protocol. */
    public ClassicDecision onRemove(GroupId id, MemberId member, long nowMillis) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        if (groups.size(id) > 0) {
            groups.get(id).remove(member.value(), clock.at(nowMillis), decision);
        } else {
            decision.add(shard.onRemove(id, List.of(member), nowMillis));
        }
        return decision.build();
    }

    /** Kafka's admin client removes members of every protocol with the classic request. */
    private List<ClassicError> removeOtherMembers(
            GroupId id, List<ClassicIdentity> leaving, long nowMillis, ClassicDecision.Builder decision) {
        Map<String, MemberId> byId = new HashMap<>();
        Map<String, MemberId> byInstance = new HashMap<>();
        for (GroupMember member : Objects.requireNonNull(shard.describe(id)).members()) {
            byId.put(member.id().value(), member.id());
            byInstance.put(member.staticId(), member.id());
        }
        List<ClassicError> outcomes = new ArrayList<>();
        List<MemberId> removed = new ArrayList<>();
        for (ClassicIdentity identity : leaving) {
            MemberId member = identity.instanceId().isEmpty()
                    ? byId.get(identity.memberId())
                    : byInstance.get(identity.instanceId());
            if (member == null) {
                outcomes.add(ClassicError.UNKNOWN_MEMBER_ID);
            } else if (identity.memberId().isEmpty() || identity.memberId().equals(member.value())) {
                outcomes.add(ClassicError.NONE);
                removed.add(member);
            } else {
                outcomes.add(ClassicError.FENCED_INSTANCE_ID);
            }
        }
        decision.add(shard.onRemove(id, removed, nowMillis));
        return outcomes;
    }

    /**
     * Commits positions, all or none. A member of the present generation commits any partition, also while a rebalance
     * is prepared, but not while it has yet to learn its assignment. With a negative generation anybody commits for a
     * group without members.
     */
    public ClassicDecision onCommit(
            GroupId id,
            ClassicIdentity identity,
            int generation,
            Map<PartitionId, CommittedOffset> offsets,
            Ticket ticket,
            long nowMillis) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        if (shard.isShareGroup(id)) {
            decision.answer(ticket, ClassicError.GROUP_ID_NOT_FOUND);
            return decision.build();
        }
        ClassicError error = generation < 0 && shard.size(id) == 0
                ? ClassicError.NONE
                : groups.get(id).hearCommit(identity, generation, clock.at(nowMillis));
        if (error == ClassicError.NONE) {
            shard.onClassicCommit(id, offsets).rows().forEach(decision::row);
        }
        decision.answer(ticket, error);
        return decision.build();
    }

    /**
     * Whether a member of either Kafka protocol may commit these partitions in a transaction. Unlike a plain commit,
     * this is also allowed while a rebalance completes, and for a caller that names no member. It renews no
     * session.
     */
    public ClassicError checkTransactionalCommit(
            GroupId id, ClassicIdentity identity, int generation, Set<PartitionId> partitions) {
        boolean anonymous =
                identity.memberId().isEmpty() && identity.instanceId().isEmpty();
        if (generation < 0 && (anonymous || shard.size(id) == 0)) {
            return ClassicError.NONE;
        }
        if (shard.size(id) == groups.size(id)) {
            return groups.get(id).check(identity, generation);
        }
        MemberId member;
        try {
            member = new MemberId(identity.memberId());
        } catch (IllegalArgumentException e) {
            return ClassicError.UNKNOWN_MEMBER_ID;
        }
        return switch (shard.checkHeartbeatCommit(id, member, generation, partitions)) {
            case NONE -> ClassicError.NONE;
            case STALE_MEMBER_EPOCH -> ClassicError.ILLEGAL_GENERATION;
            default -> ClassicError.UNKNOWN_MEMBER_ID;
        };
    }

    /**
     * Ends sessions and waiting times; one decision for each group that it concerns, since each may fill a batch. Call
     * about once per second, and ten times as often while {@link #needsNextTick}.
     */
    public List<ClassicDecision> onTick(long nowMillis) {
        long now = clock.at(nowMillis);
        offered.expire(now);
        delaying = false;
        List<ClassicDecision> decisions = new ArrayList<>();
        for (ClassicGroup group : List.copyOf(groups.all())) {
            var decision = new ClassicDecision.Builder(shard.nextUid());
            group.tick(now, decision);
            if (group.hasLongBeenEmpty(now) && !shard.hasOffsets(group.id())) {
                groups.forget(group.id()).forEach(decision::row);
            }
            delaying |= group.isDelayed();
            ClassicDecision made = decision.build();
            if (!made.isEmpty()) {
                decisions.add(made);
            }
        }
        return decisions;
    }

    /**
     * Releases the held partitions of groups of every protocol; call about once per second, after the first catalog.
     *
     * @param questions receives those for the leaders, whose answers go to {@link #onAnswers}
     */
    public ClassicDecision onHoldTick(long nowMillis, Set<FenceQuestion> questions) {
        long now = clock.at(nowMillis);
        var decision = new ClassicDecision.Builder(shard.nextUid());
        decision.add(held.onTick(now, questions));
        if (!held.topics().isEmpty()) {
            groups.all().forEach(group -> group.tickHolds(contextOf(group), now, questions, decision));
        }
        return decision.build();
    }

    /** Classic groups act on the answers at the next {@link #onHoldTick}. */
    public ClassicDecision onAnswers(Map<FenceQuestion, FenceQuestion.Answer> answers) {
        var decision = new ClassicDecision.Builder(shard.nextUid());
        groups.all().forEach(group -> group.holds().onAnswers(answers));
        decision.add(held.onAnswers(answers));
        return decision.build();
    }

    private ClassicHolds.Context contextOf(ClassicGroup group) {
        return new ClassicHolds.Context(
                held.topics(), shard.nextUid(), partition -> shard.offset(group.id(), partition));
    }

    /** Whether members wait for the end of an initial delay. */
    public boolean needsNextTick() {
        return delaying;
    }
}
