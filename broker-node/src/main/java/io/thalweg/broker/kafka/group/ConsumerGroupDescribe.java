package io.thalweg.broker.kafka.group;

import io.thalweg.broker.group.GroupAssignor;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.HeartbeatTerms;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.kafka.AuthorizedOperations;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ConsumerGroupDescribeRequestData;
import thalweg.shaded.kafka.common.message.ConsumerGroupDescribeResponseData;
import thalweg.shaded.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import thalweg.shaded.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import thalweg.shaded.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Describes the groups whose partitions the coordinator assigns. For any other, {@code GROUP_ID_NOT_FOUND} sends the
 * client on to {@link DescribeGroups}. Thread-safe.
 */
final class ConsumerGroupDescribe {
    private static final byte CONSUMER_MEMBER = 1;

    private final ImageView view;
    private final GroupCalls calls;

    ConsumerGroupDescribe(ImageView view, GroupCalls calls) {
        this.view = view;
        this.calls = calls;
    }

    CompletableFuture<ConsumerGroupDescribeResponseData> answer(
            ConsumerGroupDescribeRequestData request, KafkaCall call) {
        return GroupCalls.each(
                        request.groupIds().stream().distinct().toList(),
                        name -> calls.describe(call.caller(), name)
                                .thenApply(
                                        group -> described(group, call.caller(), request.includeAuthorizedOperations()))
                                .exceptionally(
                                        problem -> refused(GroupErrors.of(problem), KafkaErrors.message(problem)))
                                .thenApply(group -> group.setGroupId(name)))
                .thenApply(groups -> new ConsumerGroupDescribeResponseData().setGroups(groups));
    }

    private static DescribedGroup refused(Errors error, String message) {
        return new DescribedGroup().setErrorCode(error.code()).setErrorMessage(message);
    }

    private DescribedGroup described(GroupDescription group, Caller caller, boolean withOperations) {
        if (!GroupKind.of(group).type().equals(GroupKind.CONSUMER)) {
            return refused(Errors.GROUP_ID_NOT_FOUND, "Group " + group.group() + " is not a consumer group.");
        }
        // A group has no epoch of its own; each member counts its assignments.
        int epoch = (int)
                group.members().stream().mapToLong(GroupMember::epoch).max().orElse(0);
        var described = new DescribedGroup()
                .setGroupState(GroupKind.of(group).state())
                .setGroupEpoch(epoch)
                .setAssignmentEpoch(epoch)
                .setAssignorName(GroupKind.name(GroupAssignor.chosenBy(group.members())))
                .setMembers(group.members().stream()
                        .map(member -> member(member, caller))
                        .toList());
        return withOperations
                ? described.setAuthorizedOperations(
                        AuthorizedOperations.ofGroup(caller, group.group().value()))
                : described;
    }

    private Member member(GroupMember member, Caller caller) {
        HeartbeatTerms terms = member.origin().heartbeats();
        TopicSubscription subscription = member.subscription();
        List<PartitionId> held = new ArrayList<>(member.assigned().keySet());
        held.addAll(member.revoking());
        return new Member()
                .setMemberId(member.id().value())
                .setInstanceId(orNull(member.staticId()))
                .setRackId(terms == null ? null : orNull(terms.rack()))
                .setMemberEpoch(member.origin().isAway() ? HeartbeatRequest.GO_AWAY : (int) member.epoch())
                .setClientId(member.origin().clientId())
                .setClientHost(KafkaIds.clientHost(member.origin().host()))
                .setSubscribedTopicNames(subscription.topics().stream()
                        .filter(caller.visible(ResourceType.TOPIC))
                        .toList())
                .setSubscribedTopicRegex(subscription.pattern())
                .setAssignment(assignment(held, caller))
                .setTargetAssignment(assignment(member.assigned().keySet(), caller))
                .setMemberType(CONSUMER_MEMBER);
    }

    private Assignment assignment(Collection<PartitionId> partitions, Caller caller) {
        return new Assignment()
                .setTopicPartitions(VisibleTopic.of(partitions, caller, view.image()).stream()
                        .map(topic -> new ConsumerGroupDescribeResponseData.TopicPartitions()
                                .setTopicId(topic.id())
                                .setTopicName(topic.name())
                                .setPartitions(topic.partitions()))
                        .toList());
    }

    private static @Nullable String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
