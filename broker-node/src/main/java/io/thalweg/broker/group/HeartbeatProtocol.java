package io.thalweg.broker.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The rules for members that send heartbeats instead of holding a stream (Kafka's KIP-848), for one request. They are
 * members like those with a stream and share their rows and reconciliation. Pure.
 */
final class HeartbeatProtocol {
    /** A member with a stream costs its client a stream; nothing but this bounds those without. */
    static final int MAX_MEMBERS = 2_000;

    static final int INTERVAL_MILLIS = 1_000;
    /** While partitions move, each step waits for a heartbeat. */
    private static final int MOVING_INTERVAL_MILLIS = 250;

    private final ConsumerGroup group;
    private final Map<TopicId, TopicShape> catalog;
    private final HeartbeatBudget budget;
    private final DecisionBuilder decision;

    HeartbeatProtocol(
            ConsumerGroup group, Map<TopicId, TopicShape> catalog, HeartbeatBudget budget, DecisionBuilder decision) {
        this.group = group;
        this.budget = budget;
        this.catalog = catalog;
        this.decision = decision;
    }

    HeartbeatAnswer onHeartbeat(HeartbeatRequest request, long nowMillis) {
        if (request.epoch() == HeartbeatRequest.JOIN) {
            return join(request, nowMillis);
        }
        GroupMember named = group.staticMember(request.staticId());
        if (named != null && !named.id().equals(request.member())) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.FENCED_INSTANCE_ID,
                    GroupRejection.replaced(group.id(), request.staticId()).message());
        }
        GroupMember member = heartbeatMember(request.member());
        if (member == null) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.UNKNOWN_MEMBER_ID,
                    GroupRejection.unknownMember(group.id(), request.member().value())
                            .message());
        }
        if (request.epoch() == HeartbeatRequest.GO_AWAY && named != null) {
            goAway(member, nowMillis);
        } else if (request.epoch() < HeartbeatRequest.JOIN) {
            dismiss(member, "left");
        } else {
            return stay(member, request, nowMillis);
        }
        return HeartbeatAnswer.left(request.epoch());
    }

    /** Makes the group keep the consumer type when its members have left, in place of an earlier classic type. */
    void storeType(ClassicGroups classic) {
        if (!group.hasConsumerType() && !group.members().isEmpty()) {
            group.setConsumerType(true, decision);
            classic.forget(group.id()).forEach(decision::row);
        }
    }

    private HeartbeatAnswer join(HeartbeatRequest request, long nowMillis) {
        GroupMember known = group.member(request.member());
        if (known != null
                && (!known.origin().sendsHeartbeats() || !known.staticId().equals(request.staticId()))) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.INVALID_REQUEST,
                    "another member of group " + group.id() + " has the id " + request.member());
        }
        GroupMember previous = known != null ? known : group.staticMember(request.staticId());
        if (known == null && previous != null && !previous.origin().isAway()) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.UNRELEASED_INSTANCE_ID,
                    "member " + previous.id() + " of group " + group.id() + " has the static id " + request.staticId()
                            + "; stop it, or wait until its session ends if it has crashed");
        }
        if (previous == null && group.members().size() >= MAX_MEMBERS) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.GROUP_MAX_SIZE_REACHED,
                    "group " + group.id() + " is full: it has " + MAX_MEMBERS + " members");
        }
        MemberOrigin origin = request.origin().with(request.changes().firstTerms());
        TopicSubscription subscription = request.changes().firstSubscription();
        GroupMember entered = previous == null
                ? GroupMember.joining(request.member(), request.staticId(), origin, subscription)
                : previous.takenOverBy(request.member(), origin, subscription);
        HeartbeatAnswer full = budget.refusal(group, previous, entered);
        if (full != null) {
            return full;
        }
        if (previous != null) {
            group.remove(previous.id(), decision);
        }
        group.put(entered, decision);
        decision.note(group.id(), entered, "joined for " + subscription.summary());
        group.reconcile(catalog, decision);
        return answer(request, nowMillis);
    }

    private HeartbeatAnswer stay(GroupMember member, HeartbeatRequest request, long nowMillis) {
        HeartbeatSession session = group.heartbeatsOf(member);
        if (member.origin().isAway() || request.epoch() > member.epoch() || session.isOvertaken(request.epoch())) {
            return HeartbeatAnswer.refused(
                    HeartbeatError.FENCED_MEMBER_EPOCH,
                    "epoch " + request.epoch() + " is not the current epoch of member " + member.id());
        }
        GroupMember reported = member.withReport(request.epoch(), request.owned());
        if (session.isOverdue(reported, nowMillis)) {
            String why = "kept revoked partitions for more than its rebalance timeout of "
                    + terms(member).rebalanceTimeoutMillis() + " ms";
            dismiss(member, "was removed: it " + why);
            return HeartbeatAnswer.refused(HeartbeatError.FENCED_MEMBER_EPOCH, "member " + member.id() + " " + why);
        }
        GroupMember next = reported.rejoined(
                request.origin().with(request.changes().of(terms(member))),
                request.changes().of(member.subscription()));
        if (!next.equals(member)) {
            HeartbeatAnswer full = budget.refusal(group, member, next);
            if (full != null) {
                return full;
            }
            group.put(next, decision);
            group.reconcile(catalog, decision);
        }
        return answer(request, nowMillis);
    }

    private HeartbeatAnswer answer(HeartbeatRequest request, long nowMillis) {
        GroupMember member = withoutUnheard(request);
        group.renew(member, nowMillis);
        group.heartbeatsOf(member)
                .answered(request.epoch(), member, nowMillis + terms(member).rebalanceTimeoutMillis());
        boolean knows = request.epoch() == member.epoch() && !request.isFull();
        return new HeartbeatAnswer(
                HeartbeatError.NONE,
                "",
                member.epoch(),
                group.state() == GroupState.STABLE ? INTERVAL_MILLIS : MOVING_INTERVAL_MILLIS,
                knows ? null : List.copyOf(member.assigned().keySet()));
    }

    /** What this heartbeat has caused to be revoked may be news to the member, which would then never report on it. */
    private GroupMember withoutUnheard(HeartbeatRequest request) {
        GroupMember member = Objects.requireNonNull(group.member(request.member()));
        while (!member.confirmed()) {
            GroupMember freed = member.withReport(request.epoch(), null);
            if (freed.equals(member)) {
                break;
            }
            group.put(freed, decision);
            group.reconcile(catalog, decision);
            member = Objects.requireNonNull(group.member(request.member()));
        }
        return member;
    }

    private void goAway(GroupMember member, long nowMillis) {
        HeartbeatTerms terms = terms(member);
        var away = new HeartbeatTerms(terms.rebalanceTimeoutMillis(), terms.rack(), true);
        group.put(
                member.rejoined(member.origin().with(away), member.subscription())
                        .withRevoked(),
                decision);
        group.renew(member, nowMillis);
        decision.note(group.id(), member, "stopped; its partitions stay reserved for its static id");
        group.reconcile(catalog, decision);
    }

    private void dismiss(GroupMember member, String note) {
        decision.note(group.id(), member, note);
        group.remove(member.id(), decision);
        group.reconcile(catalog, decision);
    }

    /**
     * Stores all positions or none. A member that has read its last answer may also commit partitions that nobody
     * holds. Unlike in Kafka it moves no position of another member: epochs count for each member and begin again when
     * it joins again, so a delayed commit of its former life can have the present epoch.
     */
    HeartbeatError onCommit(MemberId memberId, long epoch, Map<PartitionId, CommittedOffset> offsets) {
        HeartbeatError error = checkCommit(memberId, epoch, offsets.keySet());
        if (error == HeartbeatError.NONE) {
            offsets.forEach((partition, offset) -> group.commit(partition, offset, decision));
        }
        return error;
    }

    HeartbeatError checkCommit(MemberId memberId, long epoch, Set<PartitionId> partitions) {
        GroupMember member = heartbeatMember(memberId);
        if (member == null) {
            return HeartbeatError.UNKNOWN_MEMBER_ID;
        }
        boolean current =
                epoch <= member.epoch() && epoch >= group.heartbeatsOf(member).toldEpoch();
        boolean taken = !member.origin().isAway()
                && partitions.stream()
                        .allMatch(partition -> member.mayCommit(partition, epoch) || current && isFree(partition));
        return taken ? HeartbeatError.NONE : HeartbeatError.STALE_MEMBER_EPOCH;
    }

    private boolean isFree(PartitionId partition) {
        return group.members().stream().noneMatch(member -> member.holds(partition));
    }

    private @Nullable GroupMember heartbeatMember(MemberId id) {
        GroupMember member = group.member(id);
        return member != null && member.origin().sendsHeartbeats() ? member : null;
    }

    private static HeartbeatTerms terms(GroupMember member) {
        return Objects.requireNonNull(member.origin().heartbeats());
    }
}
