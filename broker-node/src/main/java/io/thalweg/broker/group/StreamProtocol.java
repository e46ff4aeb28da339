package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupRejection.Reason;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;

/** How members of the native protocol join a group, each with a stream, and how their streams end. */
final class StreamProtocol {
    private StreamProtocol() {}

    static GroupDecision join(
            ConsumerGroup group,
            JoinRequest request,
            MemberConnection connection,
            Map<TopicId, TopicShape> catalog,
            long nowMillis) {
        var decision = new DecisionBuilder();
        GroupMember known = request.memberId().isEmpty() ? null : group.member(new MemberId(request.memberId()));
        if (known == null && !request.memberId().isEmpty()) {
            return refuseToResume(group, request);
        }
        GroupMember member = known != null ? resume(group, known, request, decision) : enter(group, request, decision);
        group.connected(member, connection, nowMillis);
        decision.effect(new GroupEffect.Joined(
                connection, member.id(), ConsumerGroup.heartbeatIntervalMillis(request.origin())));
        long before = member.epoch();
        group.reconcile(catalog, decision);
        GroupMember now = group.member(member.id());
        if (now != null && now.epoch() == before) {
            group.tell(now, decision);
        }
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
        endStream(group, known.id(), "the member joined again on another stream", decision);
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

    static void endStream(ConsumerGroup group, MemberId member, String why, DecisionBuilder decision) {
        MemberConnection old = group.connectionOf(member);
        if (old != null) {
            decision.effect(new GroupEffect.Ended(old, new GroupRejection(Reason.FENCED_MEMBER, why)));
        }
    }
}
