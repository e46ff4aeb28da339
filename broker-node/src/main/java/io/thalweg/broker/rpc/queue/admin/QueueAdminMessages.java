package io.thalweg.broker.rpc.queue.admin;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.broker.rpc.queue.admin.QueueCensus.TopicProgress;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.share.ScheduledRecords;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.DescribeQueueResponse;
import io.thalweg.proto.v1.HeldPartition;
import io.thalweg.proto.v1.ListQueuesResponse;
import io.thalweg.proto.v1.ListScheduledJobsResponse;
import io.thalweg.proto.v1.QueueFigures;
import io.thalweg.proto.v1.QueuePartition;
import io.thalweg.proto.v1.QueueSummary;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Builds the responses that describe share groups to one caller. */
record QueueAdminMessages(ClusterImage image, Caller caller, long nowMillis) {
    private static final int MAX_EXPLAINED_HOLDS = 20;

    static ListScheduledJobsResponse jobs(ScheduledRecords page) {
        var response = ListScheduledJobsResponse.newBuilder().setNextOffset(page.nextOffset());
        for (ScheduledRecords.Entry entry : page.records()) {
            var job = response.addJobsBuilder().setOffset(entry.offset()).setDueMillis(entry.dueMillis());
            ByteBuffer key = entry.key();
            if (key != null) {
                job.setKey(ByteString.copyFrom(key.duplicate()));
            }
        }
        return response.build();
    }

    ListQueuesResponse page(List<ShareGroupDescription> groups, List<TopicProgress> topics, boolean more) {
        var byGroup = topics.stream()
                .collect(Collectors.groupingBy(each -> each.group().group()));
        var page = ListQueuesResponse.newBuilder().setMore(more);
        groups.forEach(group -> page.addQueues(summary(group, byGroup.getOrDefault(group.group(), List.of()))));
        return page.build();
    }

    private QueueSummary summary(ShareGroupDescription group, List<TopicProgress> topics) {
        return QueueSummary.newBuilder()
                .setGroup(group.group().value())
                .addAllTopics(topics.stream().map(each -> each.topic().name()).toList())
                .setMembers(group.members().size())
                .setFigures(figures(
                        topics.stream().map(TopicProgress::total).reduce(ShareFigures.NONE, ShareFigures::plus),
                        topics))
                .addAllProblems(QueueConditions.problems(image, group, topics, nowMillis))
                .setUnknownPartitions(topics.stream()
                        .mapToInt(TopicProgress::unknownPartitions)
                        .sum())
                .build();
    }

    DescribeQueueResponse description(
            ShareGroupDescription group, List<TopicProgress> topics, Predicate<String> visibleTopic) {
        var response = DescribeQueueResponse.newBuilder()
                .addAllProblems(QueueConditions.problems(image, group, topics, nowMillis))
                .putAllSettings(ShareSettingCatalogue.effective(group.storedSettings()))
                .putAllStoredSettings(ShareSettingCatalogue.withoutInternal(group.storedSettings()));
        group.members()
                .forEach(member -> response.addMembersBuilder()
                        .setMemberId(member.id())
                        .setClientId(member.clientId())
                        .setHost(member.host())
                        .addAllTopics(
                                member.topics().stream().filter(visibleTopic).toList()));
        for (TopicProgress topic : topics) {
            int first = response.getPartitionsCount();
            for (int index = 0; index < topic.topic().partitions().size(); index++) {
                response.addPartitions(partition(topic, index));
            }
            List<HeldPartition> held = GroupMessages.held(topic.holds(), image, _ -> true);
            held.forEach(one ->
                    response.getPartitionsBuilder(first + one.getPartition()).setHeld(one));
            held.stream().limit(MAX_EXPLAINED_HOLDS).forEach(one -> response.addProblems(explain(one)));
        }
        return response.build();
    }

    private static String explain(HeldPartition held) {
        String goal = held.getFence() < 0 ? "to get its fence" : "to reach offset " + held.getFence();
        return "Partition " + held.getPartition() + " of topic " + held.getTopic() + " waits for partition "
                + held.getWaitsFor() + " " + goal
                + ", to keep each key's order; let the workers finish that partition.";
    }

    private QueuePartition partition(TopicProgress topic, int index) {
        Long stored =
                topic.group().startOffsets().get(new PartitionId(topic.topic().id(), index));
        var partition = QueuePartition.newBuilder()
                .setTopic(topic.topic().name())
                .setPartition(index)
                .setStartOffset(stored == null ? -1 : stored);
        ShareFigures figures = topic.figures().get(index);
        if (figures != null) {
            partition.setFigures(figures(figures, List.of(topic)));
        }
        return partition.build();
    }

    private QueueFigures figures(ShareFigures figures, List<TopicProgress> topics) {
        // A worker's error message often quotes its record.
        boolean mayRead = topics.stream()
                .allMatch(each ->
                        caller.may(Right.topic(Operation.READ, each.topic().name())));
        return QueueFigures.newBuilder()
                .setBacklog(figures.backlog())
                .setInFlight(figures.inFlight())
                .setScheduled(figures.scheduled())
                .setOldestDueAgeMillis(figures.oldestDueAgeMillis())
                .setDeadLetters(figures.deadLetters())
                .setDropped(figures.dropped())
                .setExpired(figures.expired())
                .setStalled(figures.stalled())
                .setAttempts(figures.diagnosis().attempts())
                .setLastError(mayRead ? figures.diagnosis().lastError() : "")
                .setLastReceiveMillis(figures.diagnosis().lastReceiveMillis())
                .build();
    }
}
