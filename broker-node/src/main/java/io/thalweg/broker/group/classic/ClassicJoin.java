package io.thalweg.broker.group.classic;

import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupText;
import java.util.Set;
import java.util.UUID;

/**
 * A request to be in the next generation of a group.
 *
 * @param memberId empty for a new member
 * @param protocolType {@code consumer}, {@code connect} or any other; all members of a group have the same
 * @param asksForId whether a new member can be given its id first, to join with that
 * @param canSkipAssignment whether it can be told that it leads, but that the assignment stands
 * @param random makes the id of a new member unique
 */
public record ClassicJoin(
        GroupId group,
        String memberId,
        String protocolType,
        MemberProfile profile,
        boolean asksForId,
        boolean canSkipAssignment,
        UUID random) {

    /** @throws IllegalArgumentException if the protocol type is too long or has control characters */
    public ClassicJoin {
        GroupText.require("a protocol type", protocolType);
    }

    /** The subscribed topics if the member is Kafka Streams; otherwise none. */
    public Set<String> streamsTopics() {
        boolean streams = protocolType.equals(ConsumerProtocol.TYPE)
                && profile.protocols().stream()
                        .anyMatch(protocol -> protocol.name().equals(ClassicDescription.STREAMS));
        return streams ? ClassicMembers.topics(profile).orElse(Set.of()) : Set.of();
    }

    ClassicIdentity identity() {
        return new ClassicIdentity(memberId, profile.instanceId());
    }

    /** Begins with a name that users chose, since assignors sort by it. */
    String newMemberId() {
        String name = profile.isStatic() ? profile.instanceId() : profile.clientId();
        return GroupText.shortened(name, MemberProfile.NAME_BYTES) + "-" + random;
    }
}
