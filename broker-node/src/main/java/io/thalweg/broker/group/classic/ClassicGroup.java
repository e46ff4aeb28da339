package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.ClassicState.COMPLETING_REBALANCE;
import static io.thalweg.broker.group.ClassicState.EMPTY;
import static io.thalweg.broker.group.ClassicState.PREPARING_REBALANCE;
import static io.thalweg.broker.group.ClassicState.STABLE;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.SplitHolds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The cycle of one classic group. Each change of state writes the group's row.
 *
 * <ul>
 *   <li>any to <em>preparing</em>: a member comes, goes or has changed, or the leader asks for it;
 *   <li>preparing to <em>completing</em>: all have joined, or the time is over. A generation begins, and its members
 *       are stored;
 *   <li>completing to <em>stable</em>: the leader has sent the assignments, which are stored;
 *   <li>any to <em>empty</em>: the last member is gone, which takes a generation too.
 * </ul>
 *
 * Times are those of {@link ListeningClock}: a restored group's phase and sessions begin at 0.
 */
final class ClassicGroup {
    private final GroupId id;
    private final ClassicMembers members;
    private final ClassicHolds gate;
    private ClassicState state = EMPTY;
    private int generation;
    private String protocolType = "";
    private String protocol = "";
    private String leader = "";
    private int restoredUid;
    /** When it began to wait for joins or for syncs, or became empty. */
    private long sinceMillis;
    /** The barrier of a group that was empty stays shut until then; 0 for any other. */
    private long delayedUntilMillis;

    ClassicGroup(GroupId id) {
        this.id = id;
        this.members = new ClassicMembers(id);
        this.gate = new ClassicHolds(members);
    }

    void restore(ClassicRows.Head head) {
        state = head.state();
        generation = head.generation();
        protocolType = head.protocolType();
        protocol = head.protocol();
        leader = head.leader();
        restoredUid = head.nextUid();
    }

    int restoredUid() {
        return restoredUid;
    }

    GroupId id() {
        return id;
    }

    ClassicMembers members() {
        return members;
    }

    /** A group that was restored while only new members waited at its barrier has none. */
    ClassicState state() {
        return members.size() == 0 ? EMPTY : state;
    }

    String protocolType() {
        return protocolType;
    }

    long bytes() {
        return ClassicLimits.GROUP_BYTES + members.profileBytes() + members.assignmentBytes();
    }

    boolean isDelayed() {
        return delayedUntilMillis > 0;
    }

    boolean hasLongBeenEmpty(long nowMillis) {
        return members.size() == 0 && nowMillis - sinceMillis >= ClassicLimits.EMPTY_GROUP_MILLIS;
    }

    // ---- joins, which JoinRule has admitted

    void enter(String memberId, ClassicJoin join, Ticket ticket, long nowMillis, ClassicDecision.Builder decision) {
        boolean first = members.size() == 0;
        ClassicMember member = members.add(memberId, join.profile(), nowMillis);
        member.awaitJoin(ticket, decision);
        note(member, "joined", decision);
        if (first) {
            protocolType = join.protocolType();
            protocol = "";
            prepare(nowMillis, decision);
        }
        if (first || isDelayed()) {
            delayedUntilMillis = Math.min(
                    nowMillis + ClassicLimits.INITIAL_DELAY_MILLIS,
                    sinceMillis + ClassicLimits.MAX_INITIAL_DELAY_MILLIS);
        }
        rebalance(nowMillis, decision);
    }

    /**
     * A member that brings nothing new has missed its answer and gets it again. But the leader of a stable group
     * joins to have partitions assigned anew, as when a topic has grown.
     */
    void rejoin(
            ClassicMember member, ClassicJoin join, Ticket ticket, long nowMillis, ClassicDecision.Builder decision) {
        member.awaitJoin(ticket, decision);
        boolean same = member.profile().protocols().equals(join.profile().protocols());
        if (same && (state == COMPLETING_REBALANCE || (state == STABLE && !leads(member)))) {
            member.answerJoin(joined(member, leader, false), nowMillis, decision);
        } else {
            members.update(member, join.profile());
            rebalance(nowMillis, decision);
        }
    }

    /**
     * Another process of a static member takes its place under a new id, so that the former one is fenced. A stable
     * group goes on as it is, if the assignment still suits.
     */
    void replace(
            ClassicMember former, ClassicJoin join, Ticket ticket, long nowMillis, ClassicDecision.Builder decision) {
        String formerLeader = leader;
        OpaqueBytes assignment = members.assignment(former);
        members.remove(former, ClassicError.FENCED_INSTANCE_ID, decision);
        ClassicMember member = members.add(join.newMemberId(), join.profile(), nowMillis);
        member.awaitJoin(ticket, decision);
        note(member, "joined, replacing " + former.id(), decision);
        if (leads(former)) {
            leader = member.id();
            store(decision);
        }
        if (former.isStored()) {
            members.store(other -> other.isStored() || other.equals(member), decision);
        }
        if (state == STABLE && members.vote(protocol).equals(protocol) && sameTopics(former, member)) {
            members.assign(member, assignment, decision);
            // A client that cannot skip the assignment must not learn that it leads.
            ClassicAnswer answer = join.canSkipAssignment()
                    ? joined(member, leader, leads(member))
                    : joined(member, formerLeader, false);
            member.answerJoin(answer, nowMillis, decision);
        } else {
            rebalance(nowMillis, decision);
        }
    }

    private boolean sameTopics(ClassicMember one, ClassicMember other) {
        return !ofConsumers() || ClassicMembers.topics(one.profile()).equals(ClassicMembers.topics(other.profile()));
    }

    // ---- the barrier

    /** Begins a rebalance unless one is being prepared, and opens the barrier if it can. */
    private void rebalance(long nowMillis, ClassicDecision.Builder decision) {
        if (members.size() == 0) {
            protocol = "";
            leader = "";
            gate.holds().clear();
            nextGeneration(EMPTY, nowMillis, decision);
            return;
        }
        if (state != PREPARING_REBALANCE) {
            prepare(nowMillis, decision);
        }
        if (nowMillis >= delayedUntilMillis && members.all().stream().allMatch(ClassicMember::hasJoined)) {
            openBarrier(nowMillis, decision);
        }
    }

    private void prepare(long nowMillis, ClassicDecision.Builder decision) {
        state = PREPARING_REBALANCE;
        sinceMillis = nowMillis;
        store(decision);
        var again = new ClassicAnswer.Plain(ClassicError.REBALANCE_IN_PROGRESS);
        members.all().forEach(member -> member.answerSync(again, nowMillis, decision));
    }

    /** The leader stays if it has joined; else the first that came leads. Somebody must have joined. */
    private void openBarrier(long nowMillis, ClassicDecision.Builder decision) {
        leader = members.where(ClassicMember::hasJoined).stream()
                .min(Comparator.comparing((ClassicMember member) -> !leads(member))
                        .thenComparingLong(ClassicMember::arrival))
                .orElseThrow()
                .id();
        protocol = members.vote(protocol);
        members.store(member -> true, decision);
        nextGeneration(COMPLETING_REBALANCE, nowMillis, decision);
        for (ClassicMember member : members.all()) {
            member.owesSync(true);
            member.answerJoin(joined(member, leader, false), nowMillis, decision);
        }
    }

    private void nextGeneration(ClassicState next, long nowMillis, ClassicDecision.Builder decision) {
        // Negative generations mean "no member".
        generation = generation == Integer.MAX_VALUE ? 1 : generation + 1;
        state = next;
        sinceMillis = nowMillis;
        delayedUntilMillis = 0;
        store(decision);
    }

    private ClassicAnswer joined(ClassicMember member, String toldLeader, boolean skipAssignment) {
        List<ClassicAnswer.Peer> peers = member.id().equals(toldLeader)
                ? members.all().stream()
                        .map(peer -> new ClassicAnswer.Peer(
                                peer.id(),
                                peer.profile().instanceId(),
                                peer.profile().metadata(protocol)))
                        .toList()
                : List.of();
        return new ClassicAnswer.Joined(
                generation, protocolType, protocol, toldLeader, member.id(), peers, skipAssignment);
    }

    // ---- members of a generation

    /** Whether the request comes from a member of the present generation. */
    ClassicError check(ClassicIdentity identity, int itsGeneration) {
        ClassicError error = members.check(identity);
        return error == ClassicError.NONE && itsGeneration != generation ? ClassicError.ILLEGAL_GENERATION : error;
    }

    /** As {@link #check}, and renews the session of such a member. */
    ClassicError hear(ClassicIdentity identity, int itsGeneration, long nowMillis) {
        ClassicError error = check(identity, itsGeneration);
        if (error == ClassicError.NONE) {
            members.checked(identity).heard(identity.connection(), nowMillis);
        }
        return error;
    }

    /** Whether a member may commit offsets now. */
    ClassicError hearCommit(ClassicIdentity identity, int itsGeneration, long nowMillis) {
        ClassicError error = check(identity, itsGeneration);
        if (error != ClassicError.NONE) {
            return error;
        }
        members.checked(identity).committed(identity.connection(), nowMillis);
        return state == COMPLETING_REBALANCE ? ClassicError.REBALANCE_IN_PROGRESS : ClassicError.NONE;
    }

    /** @param roomBytes how much more the shard can hold */
    void sync(
            ClassicSync sync,
            Ticket ticket,
            long roomBytes,
            ClassicHolds.Context context,
            long nowMillis,
            ClassicDecision.Builder decision) {
        ClassicError error = hear(sync.identity(), sync.generation(), nowMillis);
        if (error != ClassicError.NONE) {
            decision.answer(ticket, error);
        } else if (differs(sync.protocolType(), protocolType) || differs(sync.protocol(), protocol)) {
            decision.answer(ticket, ClassicError.INCONSISTENT_GROUP_PROTOCOL);
        } else if (state == PREPARING_REBALANCE) {
            decision.answer(ticket, ClassicError.REBALANCE_IN_PROGRESS);
        } else {
            ClassicMember member = members.checked(sync.identity());
            member.owesSync(false);
            member.awaitSync(ticket, decision);
            if (state == STABLE) {
                member.answerSync(synced(member), nowMillis, decision);
            } else if (leads(member)) {
                var assignments = isGated() ? gate.shorten(sync.assignments(), context) : sync.assignments();
                assign(member, assignments, roomBytes, nowMillis, decision);
            }
        }
    }

    private static boolean differs(String said, String actual) {
        return !said.isEmpty() && !said.equals(actual);
    }

    private void assign(
            ClassicMember from,
            Map<String, OpaqueBytes> assignments,
            long roomBytes,
            long nowMillis,
            ClassicDecision.Builder decision) {
        long bytes = members.all().stream()
                .mapToLong(member ->
                        assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY).size())
                .sum();
        long allowed = Math.min(ClassicLimits.MAX_GROUP_BYTES, members.assignmentBytes() + roomBytes);
        if (bytes > allowed) {
            note(
                    from,
                    "was rejected: its assignments have " + bytes + " bytes, but the available space is " + allowed,
                    decision);
            ClassicError error = bytes > ClassicLimits.MAX_GROUP_BYTES
                    ? ClassicError.MESSAGE_TOO_LARGE
                    : ClassicError.COORDINATOR_NOT_AVAILABLE;
            from.answerSync(new ClassicAnswer.Plain(error), nowMillis, decision);
            rebalance(nowMillis, decision);
            return;
        }
        for (ClassicMember member : members.all()) {
            members.assign(member, assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY), decision);
            member.answerSync(synced(member), nowMillis, decision);
        }
        state = STABLE;
        store(decision);
    }

    private ClassicAnswer synced(ClassicMember member) {
        return new ClassicAnswer.Synced(protocolType, protocol, members.assignment(member));
    }

    /** Without a member id, an operator removes the static member of that instance id. */
    List<ClassicError> leave(List<ClassicIdentity> leaving, long nowMillis, ClassicDecision.Builder decision) {
        int before = members.size();
        List<ClassicError> outcomes = new ArrayList<>();
        for (ClassicIdentity identity : leaving) {
            boolean removed = identity.memberId().isEmpty() && members.find(identity) != null;
            ClassicError outcome = removed ? ClassicError.NONE : members.check(identity);
            if (outcome == ClassicError.NONE) {
                dismiss(members.checked(identity), removed ? "was removed" : "left", decision);
            }
            outcomes.add(outcome);
        }
        if (members.size() < before) {
            rebalance(nowMillis, decision);
        }
        return outcomes;
    }

    void remove(String memberId, long nowMillis, ClassicDecision.Builder decision) {
        if (dismissAll(member -> member.id().equals(memberId), "was removed on request", decision)) {
            rebalance(nowMillis, decision);
        }
    }

    // ---- time

    void tick(long nowMillis, ClassicDecision.Builder decision) {
        if (dismissAll(member -> member.isSilent(nowMillis), "was removed: its session timed out", decision)) {
            rebalance(nowMillis, decision);
        }
        if (members.size() == 0) {
            return;
        }
        boolean overdue = nowMillis - sinceMillis >= members.rebalanceTimeoutMillis();
        if (state != PREPARING_REBALANCE) {
            if (overdue && dismissAll(this::owesSync, "was removed: it did not request its assignment", decision)) {
                rebalance(nowMillis, decision);
            }
        } else if (overdue) {
            giveUpWaiting(nowMillis, decision);
        } else if (isDelayed()) {
            rebalance(nowMillis, decision);
        }
    }

    void tickHolds(
            ClassicHolds.Context context,
            long nowMillis,
            Set<FenceQuestion> questions,
            ClassicDecision.Builder decision) {
        if (members.size() > 0
                && isGated()
                && gate.onTick(context, state == STABLE, nowMillis, questions)
                && state == STABLE
                && nowMillis - sinceMillis >= ClassicLimits.RELEASE_INTERVAL_MILLIS) {
            rebalance(nowMillis, decision);
        }
    }

    SplitHolds holds() {
        return gate.holds();
    }

    private boolean isGated() {
        return ofConsumers() && !protocol.equals(ClassicDescription.STREAMS);
    }

    /** SyncGroup requests are not stored. Until there is an assignment, the members that sent one are waiting. */
    private boolean owesSync(ClassicMember member) {
        return state == STABLE ? member.owesSync() : !member.awaitsAssignment();
    }

    /** Static members stay for as long as their sessions last, and are in the next generation. */
    private void giveUpWaiting(long nowMillis, ClassicDecision.Builder decision) {
        dismissAll(
                member -> !member.hasJoined() && !member.profile().isStatic(),
                "was removed: it did not join within the rebalance timeout",
                decision);
        if (members.all().stream().anyMatch(ClassicMember::hasJoined)) {
            openBarrier(nowMillis, decision);
        } else {
            sinceMillis = nowMillis;
            rebalance(nowMillis, decision);
        }
    }

    private boolean dismissAll(Predicate<ClassicMember> wanted, String why, ClassicDecision.Builder decision) {
        List<ClassicMember> dismissed = members.where(wanted);
        dismissed.forEach(member -> dismiss(member, why, decision));
        return !dismissed.isEmpty();
    }

    private void dismiss(ClassicMember member, String why, ClassicDecision.Builder decision) {
        note(member, why, decision);
        members.remove(member, ClassicError.UNKNOWN_MEMBER_ID, decision);
    }

    // ---- for tools

    Optional<Set<String>> subscribed() {
        return members.size() == 0 || ofConsumers() ? members.subscribed() : Optional.empty();
    }

    ClassicDescription describe(Map<String, TopicShape> topicsByName) {
        List<ClassicDescription.Member> described = members.all().stream()
                .map(member -> describe(member, topicsByName))
                .toList();
        return new ClassicDescription(
                state(),
                generation,
                protocolType,
                described.isEmpty() ? "" : protocol,
                described,
                isGated() ? holds().summary() : SplitHolds.Summary.NONE);
    }

    private ClassicDescription.Member describe(ClassicMember member, Map<String, TopicShape> topicsByName) {
        MemberProfile profile = member.profile();
        OpaqueBytes assignment = members.assignment(member);
        return new ClassicDescription.Member(
                new MemberId(member.id()),
                profile.instanceId(),
                profile.clientId(),
                profile.host(),
                state == STABLE ? profile.metadata(protocol) : OpaqueBytes.EMPTY,
                state == STABLE ? assignment : OpaqueBytes.EMPTY,
                ofConsumers() ? ConsumerProtocol.partitions(assignment, topicsByName) : List.of());
    }

    private boolean ofConsumers() {
        return protocolType.equals(ConsumerProtocol.TYPE);
    }

    private boolean leads(ClassicMember member) {
        return member.id().equals(leader);
    }

    private void store(ClassicDecision.Builder decision) {
        decision.row(ClassicRows.group(
                id, new ClassicRows.Head(state, generation, protocolType, protocol, leader, decision.nextUid())));
    }

    private void note(ClassicMember member, String what, ClassicDecision.Builder decision) {
        decision.note("Group %s: classic member %s (client '%s' at %s) %s"
                .formatted(
                        id,
                        member.id(),
                        member.profile().clientId(),
                        member.profile().host(),
                        what));
    }
}
