package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupRejection.Reason;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** How members of the native protocol join a group, each with a stream, and how their streams end. */
final class StreamProtocol {
    static final GroupRejection SESSION_ENDED = new GroupRejection(Reason.FENCED_MEMBER, "the session ended");

    private static final GroupRejection REJOINED =
            new GroupRejection(Reason.FENCED_MEMBER, "the member joined again on another stream");

    private StreamProtocol() {}

    static GroupDecision join(
            ConsumerGroup group,
            JoinRequest request,
            MemberConnection connection,
            Map<TopicId, TopicShape> catalog,
            RecentRemovals removals,
            long nowMillis) {
        var decision = new DecisionBuilder();
        GroupMember known = request.memberId().isEmpty() ? null : group.member(new MemberId(request.memberId()));
        if (known == null && !request.memberId().isEmpty()) {
            removals.add(group.id(), request.origin(), nowMillis);
            return refuseToResume(group, request);
        }
        boolean admitted = known == null
                && group.staticMember(request.staticId()) == null
                && !removals.contains(group.id(), request.origin(), nowMillis);
        GroupMember member = known != null ? resume(group, known, request, decision) : enter(group, request, decision);
        group.connected(member, connection, nowMillis);
        group.holds().declare(request.habits());
        decision.effect(new GroupEffect.Joined(
                connection, member.id(), ConsumerGroup.heartbeatIntervalMillis(request.origin())));
        long before = member.epoch();
        group.reconcile(catalog, admitted ? member.id() : null, decision);
        GroupMember now = group.member(member.id());
        if (now != null && now.epoch() == before) {
            group.tell(now, decision);
        }
        return decision.build();
    }

    /** A confirmation of the member's latest epoch releases its revoked partitions, or ends its probation. */
    static GroupDecision confirm(ConsumerGroup group, MemberId id, long epoch, Map<TopicId, TopicShape> catalog) {
        GroupMember member = group.member(id);
        if (member == null || member.epoch() != epoch || (member.confirmed() && !member.isOnProbation())) {
            return GroupDecision.NOTHING;
        }
        var decision = new DecisionBuilder();
        group.put(member.withRevoked(), decision);
        group.reconcile(catalog, id, decision);
        return decision.build();
    }

    /**
     * Refuses a member id whose session has ended, so that the client joins as a new member. If another process has
     * taken over the static id, the refusal is final: the newer process keeps the id.
     */
    private static GroupDecision refuseToResume(ConsumerGroup group, JoinRequest request) {
        return GroupDecision.refused(
                group.staticMember(request.staticId()) != null
                        ? GroupRejection.replaced(group.id(), request.staticId())
                        : GroupRejection.unknownMember(group.id(), request.memberId()));
    }

    private static GroupMember resume(
            ConsumerGroup group, GroupMember known, JoinRequest request, DecisionBuilder decision) {
        endStream(group, known.id(), REJOINED, decision);
        GroupMember resumed = known.rejoined(request.origin(), request.subscription());
        group.put(resumed, decision);
        return resumed;
    }

    private static GroupMember enter(ConsumerGroup group, JoinRequest request, DecisionBuilder decision) {
        GroupMember previous = group.staticMember(request.staticId());
        GroupMember entered;
        if (previous == null) {
            entered = GroupMember.joining(
                    request.newMemberId(), request.staticId(), request.origin(), request.subscription());
        } else {
            endReplaced(group, previous, decision);
            group.remove(previous.id(), decision);
            entered = previous.takenOverBy(request.newMemberId(), request.origin(), request.subscription());
        }
        group.put(entered, decision);
        String replaced = previous == null ? "" : ", replacing " + previous.id().value();
        decision.note(
                group.id(), entered, "joined for " + request.subscription().summary() + replaced);
        return entered;
    }

    /** Ends the stream of a replaced member. An empty assignment comes first, in case its client polls on. */
    private static void endReplaced(ConsumerGroup group, GroupMember previous, DecisionBuilder decision) {
        MemberConnection old = group.connectionOf(previous.id());
        if (old != null) {
            decision.effect(new GroupEffect.Assigned(old, previous.epoch() + 1, List.of()));
            decision.effect(new GroupEffect.Ended(old, GroupRejection.replaced(group.id(), previous.staticId())));
        }
    }

    /** Takes a member out of its group. Its stream ends with the reason, unless that is null. */
    static void dismiss(
            ConsumerGroup group,
            MemberId member,
            String note,
            @Nullable GroupRejection reason,
            DecisionBuilder decision) {
        GroupMember known = group.member(member);
        if (known != null) {
            decision.note(group.id(), known, note);
            if (reason != null) {
                endStream(group, member, reason, decision);
            }
            group.remove(member, decision);
        }
    }

    private static void endStream(
            ConsumerGroup group, MemberId member, GroupRejection reason, DecisionBuilder decision) {
        MemberConnection old = group.connectionOf(member);
        if (old != null) {
            decision.effect(new GroupEffect.Ended(old, reason));
        }
    }
}
