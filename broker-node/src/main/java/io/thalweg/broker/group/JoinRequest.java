package io.thalweg.broker.group;

/**
 * A request to be a member.
 *
 * @param memberId empty for a new member, else the id to resume
 * @param staticId empty, or a name that takes over the partitions of an earlier process of that name at once
 * @param newMemberId the id to give if a new one is needed, random, chosen by the caller
 */
public record JoinRequest(
        GroupId group,
        String memberId,
        String staticId,
        MemberOrigin origin,
        TopicSubscription subscription,
        MemberId newMemberId,
        ReadingHabits habits) {

    /** @throws IllegalArgumentException if a name is not valid, or the subscription has not exactly one form */
    public JoinRequest {
        GroupText.require("a member id", memberId);
        GroupText.require("a static member id", staticId);
        if (subscription.topics().isEmpty() == subscription.pattern().isEmpty()) {
            throw new IllegalArgumentException("subscribe to either topics or a pattern");
        }
    }

    public JoinRequest(
            GroupId group,
            String memberId,
            String staticId,
            MemberOrigin origin,
            TopicSubscription subscription,
            MemberId newMemberId) {
        this(group, memberId, staticId, origin, subscription, newMemberId, ReadingHabits.UNKNOWN);
    }
}
