package io.thalweg.broker.kafka.classic;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.ClassicSync;
import io.thalweg.broker.group.classic.MemberProfile;
import io.thalweg.broker.kafka.KafkaCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.JoinGroupRequestData;
import thalweg.shaded.kafka.common.message.JoinGroupResponseData;
import thalweg.shaded.kafka.common.message.LeaveGroupRequestData;
import thalweg.shaded.kafka.common.message.LeaveGroupResponseData;
import thalweg.shaded.kafka.common.message.SyncGroupRequestData;
import thalweg.shaded.kafka.common.message.SyncGroupResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Between Kafka's messages and the values of {@code broker.group.classic}. Pure. */
final class ClassicMessages {
    private static final int JOIN_ASKS_FOR_ID = 4;
    private static final int JOIN_HAS_NULLABLE_PROTOCOL = 7;
    private static final int JOIN_SKIPS_ASSIGNMENT = 9;
    private static final int LEAVE_IN_BATCHES = 3;

    private ClassicMessages() {}

    static Errors error(ClassicError error) {
        return Errors.valueOf(error.name());
    }

    static ClassicIdentity identity(String memberId, @Nullable String instanceId) {
        return new ClassicIdentity(memberId, orEmpty(instanceId));
    }

    static ClassicIdentity identity(String memberId, @Nullable String instanceId, KafkaCall call) {
        return new ClassicIdentity(
                memberId, orEmpty(instanceId), call.connection().number());
    }

    /** @throws IllegalArgumentException if a name is too long or has control characters */
    static ClassicJoin join(GroupId group, JoinGroupRequestData request, KafkaCall call, UUID random) {
        var profile = new MemberProfile(
                orEmpty(request.groupInstanceId()),
                call.clientId(),
                call.caller().actor().address(),
                request.sessionTimeoutMs(),
                // Version 0 has only one timeout.
                request.rebalanceTimeoutMs() > 0 ? request.rebalanceTimeoutMs() : request.sessionTimeoutMs(),
                request.protocols().stream()
                        .map(offered ->
                                new MemberProfile.Protocol(offered.name(), OpaqueBytes.wrap(offered.metadata())))
                        .toList());
        return new ClassicJoin(
                group,
                request.memberId(),
                request.protocolType(),
                profile,
                call.version() >= JOIN_ASKS_FOR_ID,
                call.version() >= JOIN_SKIPS_ASSIGNMENT,
                random);
    }

    static JoinGroupResponseData joined(JoinGroupRequestData request, short version, ClassicAnswer answer) {
        if (answer instanceof ClassicAnswer.IdRequired required) {
            return notJoined(request, version, Errors.MEMBER_ID_REQUIRED).setMemberId(required.memberId());
        }
        if (!(answer instanceof ClassicAnswer.Joined joined)) {
            return notJoined(request, version, error(answer.error()));
        }
        var response = new JoinGroupResponseData();
        for (ClassicAnswer.Peer peer : joined.members()) {
            response.members()
                    .add(new JoinGroupResponseData.JoinGroupResponseMember()
                            .setMemberId(peer.memberId())
                            .setGroupInstanceId(peer.instanceId().isEmpty() ? null : peer.instanceId())
                            .setMetadata(peer.metadata().toArray()));
        }
        return response.setGenerationId(joined.generation())
                .setProtocolType(joined.protocolType())
                .setProtocolName(joined.protocol())
                .setLeader(joined.leader())
                .setMemberId(joined.memberId())
                .setSkipAssignment(joined.skipAssignment());
    }

    static JoinGroupResponseData notJoined(JoinGroupRequestData request, short version, Errors error) {
        return new JoinGroupResponseData()
                .setErrorCode(error.code())
                .setProtocolName(version >= JOIN_HAS_NULLABLE_PROTOCOL ? null : "")
                .setMemberId(request.memberId());
    }

    static ClassicSync sync(GroupId group, SyncGroupRequestData request, KafkaCall call) {
        Map<String, OpaqueBytes> assignments = new HashMap<>();
        request.assignments().forEach(one -> assignments.put(one.memberId(), OpaqueBytes.wrap(one.assignment())));
        return new ClassicSync(
                group,
                identity(request.memberId(), request.groupInstanceId(), call),
                request.generationId(),
                orEmpty(request.protocolType()),
                orEmpty(request.protocolName()),
                assignments);
    }

    static SyncGroupResponseData synced(ClassicAnswer answer) {
        var response =
                new SyncGroupResponseData().setErrorCode(error(answer.error()).code());
        if (answer instanceof ClassicAnswer.Synced synced) {
            response.setProtocolType(synced.protocolType())
                    .setProtocolName(synced.protocol())
                    .setAssignment(synced.assignment().toArray());
        }
        return response;
    }

    static List<ClassicIdentity> leaving(LeaveGroupRequestData request, short version) {
        return version < LEAVE_IN_BATCHES
                ? List.of(identity(request.memberId(), null))
                : request.members().stream()
                        .map(member -> identity(member.memberId(), member.groupInstanceId()))
                        .toList();
    }

    static LeaveGroupResponseData left(LeaveGroupRequestData request, short version, ClassicAnswer answer) {
        var response = new LeaveGroupResponseData();
        if (!(answer instanceof ClassicAnswer.Left left)) {
            return response.setErrorCode(error(answer.error()).code());
        }
        if (version < LEAVE_IN_BATCHES) {
            return response.setErrorCode(error(left.outcomes().get(0)).code());
        }
        for (int at = 0; at < left.outcomes().size(); at++) {
            LeaveGroupRequestData.MemberIdentity member = request.members().get(at);
            response.members()
                    .add(new LeaveGroupResponseData.MemberResponse()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.groupInstanceId())
                            .setErrorCode(error(left.outcomes().get(at)).code()));
        }
        return response;
    }

    private static String orEmpty(@Nullable String text) {
        return Objects.requireNonNullElse(text, "");
    }
}
