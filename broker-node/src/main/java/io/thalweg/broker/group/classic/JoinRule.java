package io.thalweg.broker.group.classic;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Whether a group can have a member, whatever state it is in. Changes nothing. */
final class JoinRule {
    private static final String SHARD_FULL = "the coordinator's memory limit for classic groups is reached";

    /** @param why for the log, since the answer has only a code */
    record Refusal(ClassicError error, String why) {}

    private JoinRule() {}

    /** @param roomBytes how much more the shard can hold */
    static Optional<Refusal> refusal(ClassicJoin join, ClassicGroup group, long roomBytes) {
        ClassicMember replaced = group.members().find(join.identity());
        return ofItself(join)
                .or(() -> ofProtocols(join, group, replaced))
                .or(() -> ofSize(join.profile(), group.members(), replaced, roomBytes));
    }

    private static Optional<Refusal> ofItself(ClassicJoin join) {
        MemberProfile profile = join.profile();
        int session = profile.sessionTimeoutMillis();
        if (session < ClassicLimits.MIN_SESSION_MILLIS || session > ClassicLimits.MAX_SESSION_MILLIS) {
            return refused(
                    ClassicError.INVALID_SESSION_TIMEOUT,
                    "the session timeout must be " + ClassicLimits.MIN_SESSION_MILLIS + " to "
                            + ClassicLimits.MAX_SESSION_MILLIS + " ms, not " + session);
        }
        int protocols = profile.protocols().size();
        if (join.protocolType().isEmpty() || protocols == 0 || protocols > ClassicLimits.MAX_PROTOCOLS) {
            return refused(
                    ClassicError.INCONSISTENT_GROUP_PROTOCOL,
                    "a member must specify a protocol type and 1 to " + ClassicLimits.MAX_PROTOCOLS + " protocols");
        }
        if (profile.bytes() > ClassicLimits.MAX_MEMBER_BYTES) {
            return refused(
                    ClassicError.MESSAGE_TOO_LARGE,
                    "a member's metadata must have at most " + ClassicLimits.MAX_MEMBER_BYTES + " bytes, not "
                            + profile.bytes());
        }
        return Optional.empty();
    }

    private static Optional<Refusal> ofProtocols(
            ClassicJoin join, ClassicGroup group, @Nullable ClassicMember replaced) {
        if (group.members().size() > 0 && !group.protocolType().equals(join.protocolType())) {
            return refused(
                    ClassicError.INCONSISTENT_GROUP_PROTOCOL,
                    "the group's protocol type is " + group.protocolType() + ", not " + join.protocolType());
        }
        if (group.members().sharedWith(join.profile(), replaced).isEmpty()) {
            return refused(
                    ClassicError.INCONSISTENT_GROUP_PROTOCOL,
                    "none of its protocols (assignors) is supported by all members");
        }
        return Optional.empty();
    }

    private static Optional<Refusal> ofSize(
            MemberProfile profile, ClassicMembers members, @Nullable ClassicMember replaced, long roomBytes) {
        if (replaced == null && members.size() >= ClassicLimits.MAX_MEMBERS) {
            return refused(
                    ClassicError.GROUP_MAX_SIZE_REACHED,
                    "a group can have at most " + ClassicLimits.MAX_MEMBERS + " members");
        }
        long more = profile.bytes() - (replaced == null ? 0 : replaced.profile().bytes());
        if (members.profileBytes() + more > ClassicLimits.MAX_GROUP_BYTES) {
            return refused(
                    ClassicError.GROUP_MAX_SIZE_REACHED,
                    "the total metadata of a group's members must have at most " + ClassicLimits.MAX_GROUP_BYTES
                            + " bytes");
        }
        if (replaced == null && more > roomBytes - ClassicLimits.RESERVED_BYTES) {
            return refused(ClassicError.GROUP_MAX_SIZE_REACHED, SHARD_FULL);
        }
        if (more > Math.max(0, roomBytes)) {
            // Any other error would end a client that was running.
            return refused(ClassicError.COORDINATOR_NOT_AVAILABLE, SHARD_FULL);
        }
        return Optional.empty();
    }

    private static Optional<Refusal> refused(ClassicError error, String why) {
        return Optional.of(new Refusal(error, why));
    }
}
