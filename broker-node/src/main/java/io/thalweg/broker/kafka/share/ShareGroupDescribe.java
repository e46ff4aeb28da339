package io.thalweg.broker.kafka.share;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.AuthorizedOperations;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.group.GroupCalls;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import thalweg.shaded.kafka.common.message.ShareGroupDescribeRequestData;
import thalweg.shaded.kafka.common.message.ShareGroupDescribeResponseData;
import thalweg.shaded.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import thalweg.shaded.kafka.common.message.ShareGroupDescribeResponseData.Member;

/** Describes share groups and their members. Topics that the caller may not describe are omitted. Thread-safe. */
final class ShareGroupDescribe implements ApiTable.Handler<ShareGroupDescribeRequestData> {

    /** Every member is assigned all partitions of its topics. */
    private static final String ASSIGNOR = "all";

    private final KafkaParts parts;
    private final ShareGroups groups;

    ShareGroupDescribe(KafkaParts parts, ShareGroups groups) {
        this.parts = parts;
        this.groups = groups;
    }

    /** Native workers are not members, so a group that only they use is empty. */
    static String state(ShareGroupDescription group) {
        return group.members().isEmpty() ? "Empty" : "Stable";
    }

    @Override
    public CompletableFuture<ShareGroupDescribeResponseData> answer(
            ShareGroupDescribeRequestData request, KafkaCall call) {
        return GroupCalls.each(
                        request.groupIds().stream().distinct().toList(),
                        name -> describe(name, call.caller(), request.includeAuthorizedOperations()))
                .thenApply(described -> new ShareGroupDescribeResponseData().setGroups(described));
    }

    private CompletableFuture<DescribedGroup> describe(String name, Caller caller, boolean withOperations) {
        return ShareCalls.group(caller, Operation.DESCRIBE, name)
                .thenCompose(groups::describe)
                .thenApplyAsync(group -> described(group, caller), parts.readers())
                .thenApply(group -> withOperations
                        ? group.setAuthorizedOperations(AuthorizedOperations.ofGroup(caller, name))
                        : group)
                .exceptionally(problem -> new DescribedGroup()
                        .setErrorCode(ShareCalls.error(problem).code())
                        .setErrorMessage(ShareCalls.message(problem)))
                .thenApply(group -> group.setGroupId(name));
    }

    private DescribedGroup described(ShareGroupDescription group, Caller caller) {
        ClusterImage image = parts.view().image();
        Predicate<String> visible = caller.visible(ResourceType.TOPIC);
        var described = new DescribedGroup()
                .setGroupState(state(group))
                .setGroupEpoch(group.groupEpoch())
                .setAssignmentEpoch(group.groupEpoch())
                .setAssignorName(ASSIGNOR);
        Map<String, ShareGroupDescribeResponseData.TopicPartitions> assignments = new HashMap<>();
        for (ShareGroupDescription.Member member : group.members()) {
            List<String> topics = member.topics().stream().filter(visible).toList();
            var assignment = new ShareGroupDescribeResponseData.Assignment();
            for (String name : topics) {
                Topic topic = image.topic(name);
                if (topic != null && !topic.hidden()) {
                    assignment.topicPartitions().add(assignments.computeIfAbsent(name, first -> partitions(topic)));
                }
            }
            described
                    .members()
                    .add(new Member()
                            .setMemberId(member.id())
                            .setRackId(member.rack().isEmpty() ? null : member.rack())
                            .setMemberEpoch(member.epoch())
                            .setClientId(member.clientId())
                            .setClientHost(KafkaIds.clientHost(member.host()))
                            .setSubscribedTopicNames(topics)
                            .setAssignment(assignment));
        }
        return described;
    }

    private static ShareGroupDescribeResponseData.TopicPartitions partitions(Topic topic) {
        return new ShareGroupDescribeResponseData.TopicPartitions()
                .setTopicId(KafkaIds.uuid(topic.id()))
                .setTopicName(topic.name())
                .setPartitions(
                        IntStream.range(0, topic.partitions().size()).boxed().toList());
    }
}
