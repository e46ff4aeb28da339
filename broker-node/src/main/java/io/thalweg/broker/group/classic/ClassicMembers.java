package io.thalweg.broker.group.classic;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of one classic group with their assignments and rows. Invariant: they have a protocol in common, and so
 * have the stored profiles; no two have the same instance id.
 */
final class ClassicMembers {
    private final GroupId group;
    private final Map<String, ClassicMember> byId = new TreeMap<>();
    private final Map<String, ClassicMember> byInstanceId = new HashMap<>();
    /** The last that the leader made, as stored. */
    private final Map<String, OpaqueBytes> assignments = new HashMap<>();

    private long profileBytes;
    private long assignmentBytes;

    ClassicMembers(GroupId group) {
        this.group = group;
    }

    Collection<ClassicMember> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    List<ClassicMember> where(Predicate<ClassicMember> wanted) {
        return byId.values().stream().filter(wanted).toList();
    }

    int size() {
        return byId.size();
    }

    long profileBytes() {
        return profileBytes;
    }

    long assignmentBytes() {
        return assignmentBytes;
    }

    /** The member of that instance id if one is named, else that of the member id. */
    @Nullable
    ClassicMember find(ClassicIdentity identity) {
        return identity.instanceId().isEmpty()
                ? byId.get(identity.memberId())
                : byInstanceId.get(identity.instanceId());
    }

    /** Whether the request comes from the member that {@link #find} gives. */
    ClassicError check(ClassicIdentity identity) {
        ClassicMember member = find(identity);
        // A static member that has dropped its id must join again. Clients treat being fenced as fatal.
        if (member == null || identity.memberId().isEmpty()) {
            return ClassicError.UNKNOWN_MEMBER_ID;
        }
        return member.id().equals(identity.memberId()) ? ClassicError.NONE : ClassicError.FENCED_INSTANCE_ID;
    }

    /** The member of a request that passed {@link #check}. */
    ClassicMember checked(ClassicIdentity identity) {
        return Objects.requireNonNull(find(identity));
    }

    ClassicMember add(String id, MemberProfile profile, long nowMillis) {
        var member = new ClassicMember(id, profile, nowMillis);
        byId.put(id, member);
        if (profile.isStatic()) {
            byInstanceId.put(profile.instanceId(), member);
        }
        profileBytes += profile.bytes();
        return member;
    }

    /** A member keeps its instance id, also when a request of it does not name that. */
    void update(ClassicMember member, MemberProfile profile) {
        profileBytes += profile.bytes() - member.profile().bytes();
        member.profile(profile.withInstanceId(member.profile().instanceId()));
    }

    void remove(ClassicMember member, ClassicError told, ClassicDecision.Builder decision) {
        member.refuseWaiting(told, decision);
        assign(member, OpaqueBytes.EMPTY, decision);
        if (member.isStored()) {
            decision.row(ClassicRows.member(group, member.id(), null));
        }
        byId.remove(member.id());
        byInstanceId.remove(member.profile().instanceId());
        profileBytes -= member.profile().bytes();
    }

    /** Writes the rows of those of the members whose profiles are not stored as they are. */
    void store(Predicate<ClassicMember> wanted, ClassicDecision.Builder decision) {
        for (ClassicMember member : where(wanted)) {
            if (member.markStored()) {
                decision.row(ClassicRows.member(group, member.id(), member.profile()));
            }
        }
    }

    OpaqueBytes assignment(ClassicMember member) {
        return assignments.getOrDefault(member.id(), OpaqueBytes.EMPTY);
    }

    void assign(ClassicMember member, OpaqueBytes assignment, ClassicDecision.Builder decision) {
        if (!assignment.equals(assignment(member))) {
            putAssignment(member.id(), assignment);
            decision.row(ClassicRows.assignment(group, member.id(), assignment));
        }
    }

    /** Without writing its row. */
    void putAssignment(String member, OpaqueBytes assignment) {
        OpaqueBytes before = assignment.size() == 0 ? assignments.remove(member) : assignments.put(member, assignment);
        assignmentBytes += assignment.size() - (before == null ? 0 : before.size());
    }

    /** The protocols of the profile that all members have, but for the one whose place it takes. */
    Set<String> sharedWith(MemberProfile profile, @Nullable ClassicMember replaced) {
        Set<String> shared = names(profile);
        for (ClassicMember member : byId.values()) {
            if (!member.equals(replaced)) {
                shared.retainAll(names(member.profile()));
            }
        }
        return shared;
    }

    private static Set<String> names(MemberProfile profile) {
        Set<String> names = new HashSet<>();
        profile.protocols().forEach(protocol -> names.add(protocol.name()));
        return names;
    }

    /**
     * Each member votes for the first of its protocols that all have. On a tie the present one stays, so that the
     * outcome does not hang on the members' ids. There must be a member.
     */
    String vote(String present) {
        Set<String> shared = sharedWith(byId.values().iterator().next().profile(), null);
        Map<String, Integer> votes = new LinkedHashMap<>();
        votes.put(present, 0);
        for (ClassicMember member : byId.values()) {
            member.profile().protocols().stream()
                    .map(MemberProfile.Protocol::name)
                    .filter(shared::contains)
                    .findFirst()
                    .ifPresent(name -> votes.merge(name, 1, Integer::sum));
        }
        return Collections.max(votes.entrySet(), Map.Entry.comparingByValue()).getKey();
    }

    int rebalanceTimeoutMillis() {
        return byId.values().stream()
                .mapToInt(member -> member.profile().rebalanceTimeoutMillis())
                .max()
                .orElse(0);
    }

    /** The topics of all, taken as consumers; not known if one's metadata is no subscription. */
    Optional<Set<String>> subscribed() {
        Set<String> all = new HashSet<>();
        for (ClassicMember member : byId.values()) {
            Optional<Set<String>> topics = topics(member.profile());
            if (topics.isEmpty()) {
                return topics;
            }
            all.addAll(topics.get());
        }
        return Optional.of(all);
    }

    /** A consumer names the same topics in each of its protocols. */
    static Optional<Set<String>> topics(MemberProfile profile) {
        return ConsumerProtocol.topics(profile.protocols().get(0).metadata());
    }
}
