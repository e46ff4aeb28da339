package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.GroupState;
import io.thalweg.broker.kafka.AuthorizedOperations;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import thalweg.shaded.kafka.common.message.DescribeGroupsRequestData;
import thalweg.shaded.kafka.common.message.DescribeGroupsResponseData;
import thalweg.shaded.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import thalweg.shaded.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Describes groups of every kind as classic ones. Members to which the coordinator assigns partitions get subscription
 * and assignment in the bytes of the classic consumer protocol, which tools decode. Thread-safe.
 */
final class DescribeGroups {
    private static final int FIRST_VERSION_WITH_NOT_FOUND = 6;

    private final ImageView view;
    private final GroupCalls calls;

    DescribeGroups(ImageView view, GroupCalls calls) {
        this.view = view;
        this.calls = calls;
    }

    CompletableFuture<DescribeGroupsResponseData> answer(DescribeGroupsRequestData request, KafkaCall call) {
        Caller caller = call.caller();
        return GroupCalls.each(
                        request.groups().stream().distinct().toList(),
                        name -> calls.describe(caller, name)
                                .thenApply(group -> described(group, caller))
                                .exceptionally(problem -> refused(problem, call.version()))
                                .thenApply(group -> group.setGroupId(name)))
                .thenApply(groups -> {
                    if (request.includeAuthorizedOperations()) {
                        groups.stream()
                                .filter(group -> group.errorCode() == Errors.NONE.code())
                                .forEach(group -> group.setAuthorizedOperations(
                                        AuthorizedOperations.ofGroup(caller, group.groupId())));
                    }
                    return new DescribeGroupsResponseData().setGroups(groups);
                });
    }

    private static DescribedGroup refused(Throwable problem, short version) {
        Errors error = GroupErrors.of(problem);
        var group = new DescribedGroup().setGroupState(error == Errors.GROUP_ID_NOT_FOUND ? "Dead" : "");
        if (version >= FIRST_VERSION_WITH_NOT_FOUND) {
            return group.setErrorCode(error.code()).setErrorMessage(KafkaErrors.message(problem));
        }
        return error == Errors.GROUP_ID_NOT_FOUND ? group : group.setErrorCode(error.code());
    }

    private DescribedGroup described(GroupDescription group, Caller caller) {
        GroupKind kind = GroupKind.of(group);
        var described =
                new DescribedGroup().setProtocolType(kind.protocolType()).setGroupState(kind.state());
        ClassicDescription classic = group.classic();
        if (classic != null) {
            return described
                    .setProtocolData(classic.state() == ClassicState.STABLE ? classic.protocol() : "")
                    .setMembers(classic.members().stream()
                            .map(member -> member(member, classic.protocolType(), caller))
                            .toList());
        }
        if (group.state() == GroupState.ASSIGNING) {
            described.setGroupState(GroupKind.PREPARING_REBALANCE);
        }
        return described
                .setProtocolData(
                        group.members().isEmpty() ? "" : GroupKind.name(GroupAssignor.chosenBy(group.members())))
                .setMembers(group.members().stream()
                        .map(member -> member(member, caller))
                        .toList());
    }

    private static DescribedGroupMember member(ClassicDescription.Member member, String protocolType, Caller caller) {
        byte[] metadata = member.metadata().toArray();
        byte[] assignment = member.assignment().toArray();
        if (caller.isRestricted() && protocolType.equals(GroupKind.CONSUMER)) {
            Predicate<String> visible = caller.visible(ResourceType.TOPIC);
            metadata = ConsumerBytes.visibleSubscription(metadata, visible);
            assignment = ConsumerBytes.visibleAssignment(assignment, visible);
        }
        return new DescribedGroupMember()
                .setMemberId(member.id().value())
                .setGroupInstanceId(member.instanceId().isEmpty() ? null : member.instanceId())
                .setClientId(member.clientId())
                .setClientHost(KafkaIds.clientHost(member.host()))
                .setMemberMetadata(metadata)
                .setMemberAssignment(assignment);
    }

    private DescribedGroupMember member(GroupMember member, Caller caller) {
        Map<String, List<Integer>> assigned = new LinkedHashMap<>();
        VisibleTopic.of(member.assigned().keySet(), caller, view.image())
                .forEach(topic -> assigned.put(topic.name(), topic.partitions()));
        // The classic protocol has no patterns, so the topics that one has matched stand for it.
        Set<String> topics = new TreeSet<>(assigned.keySet());
        member.subscription().topics().stream()
                .filter(caller.visible(ResourceType.TOPIC))
                .forEach(topics::add);
        return new DescribedGroupMember()
                .setMemberId(member.id().value())
                .setGroupInstanceId(member.staticId().isEmpty() ? null : member.staticId())
                .setClientId(member.origin().clientId())
                .setClientHost(KafkaIds.clientHost(member.origin().host()))
                .setMemberMetadata(ConsumerBytes.subscription(topics))
                .setMemberAssignment(ConsumerBytes.assignment(assigned));
    }
}
