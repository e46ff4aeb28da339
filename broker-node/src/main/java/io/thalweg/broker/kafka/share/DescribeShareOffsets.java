package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.group.GroupCalls;
import io.thalweg.broker.kafka.group.VisibleTopic;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import thalweg.shaded.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Reports the start offsets of share groups, and their lag, which only the partition leaders know. If a leader does not
 * respond, its partitions have the stored start offset and no lag. Thread-safe.
 */
final class DescribeShareOffsets implements ApiTable.Handler<DescribeShareGroupOffsetsRequestData> {

    private static final long UNKNOWN = -1;

    /** No leader is asked later than this after the request, so that the client gets a response in time. */
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A partition whose leader is to be asked. */
    private record Started(ShareKey key, DescribeShareGroupOffsetsResponsePartition response) {}

    private final KafkaParts parts;
    private final ShareParts shares;

    DescribeShareOffsets(KafkaParts parts, ShareParts shares) {
        this.parts = parts;
        this.shares = shares;
    }

    @Override
    public CompletableFuture<DescribeShareGroupOffsetsResponseData> answer(
            DescribeShareGroupOffsetsRequestData request, KafkaCall call) {
        long startNanos = parts.nanos().getAsLong();
        Set<String> names = new HashSet<>();
        List<Started> started = Collections.synchronizedList(new ArrayList<>());
        return GroupCalls.each(
                        request.groups().stream()
                                .filter(group -> names.add(group.groupId()))
                                .toList(),
                        group -> describe(group, call.caller(), started))
                .thenCompose(groups -> GroupCalls.each(started, partition -> askLeader(partition, startNanos))
                        .thenApply(all -> new DescribeShareGroupOffsetsResponseData().setGroups(groups)));
    }

    private CompletableFuture<DescribeShareGroupOffsetsResponseGroup> describe(
            DescribeShareGroupOffsetsRequestGroup asked, Caller caller, List<Started> started) {
        var response = new DescribeShareGroupOffsetsResponseGroup().setGroupId(asked.groupId());
        return ShareCalls.group(caller, Operation.DESCRIBE, asked.groupId())
                .thenCompose(group -> startOffsets(group)
                        .thenAcceptAsync(
                                offsets -> wanted(asked, offsets.keySet(), caller)
                                        .forEach((name, indexes) -> response.topics()
                                                .add(topic(group, name, indexes, offsets, caller, started))),
                                parts.readers()))
                .thenApply(done -> response)
                .exceptionally(problem -> response.setErrorCode(
                                ShareCalls.error(problem).code())
                        .setErrorMessage(ShareCalls.message(problem)));
    }

    /** As in Kafka, a group that does not exist has no offsets. */
    private CompletableFuture<Map<PartitionId, Long>> startOffsets(GroupId group) {
        return shares.groups()
                .describe(group)
                .thenApply(ShareGroupDescription::startOffsets)
                .exceptionallyCompose(problem -> ShareCalls.isAbsent(problem)
                        ? CompletableFuture.completedFuture(Map.of())
                        : CompletableFuture.failedFuture(problem));
    }

    private Map<String, Set<Integer>> wanted(
            DescribeShareGroupOffsetsRequestGroup asked, Set<PartitionId> read, Caller caller) {
        Map<String, Set<Integer>> wanted = new TreeMap<>();
        if (asked.topics() == null) {
            VisibleTopic.of(read, caller, parts.view().image())
                    .forEach(topic -> wanted.put(topic.name(), new TreeSet<>(topic.partitions())));
        } else {
            asked.topics()
                    .forEach(topic -> wanted.computeIfAbsent(topic.topicName(), first -> new TreeSet<>())
                            .addAll(topic.partitions()));
        }
        return wanted;
    }

    private DescribeShareGroupOffsetsResponseTopic topic(
            GroupId group,
            String name,
            Set<Integer> indexes,
            Map<PartitionId, Long> offsets,
            Caller caller,
            List<Started> started) {
        ClusterImage image = parts.view().image();
        boolean allowed = caller.admits(Right.topic(Operation.DESCRIBE, name));
        Topic topic = allowed ? image.topic(name) : null;
        var response = new DescribeShareGroupOffsetsResponseTopic().setTopicName(name);
        if (topic != null && !topic.hidden()) {
            response.setTopicId(KafkaIds.uuid(topic.id()));
        }
        for (int index : indexes) {
            var result = new DescribeShareGroupOffsetsResponsePartition()
                    .setPartitionIndex(index)
                    .setStartOffset(UNKNOWN)
                    .setErrorCode((allowed ? Errors.NONE : Errors.TOPIC_AUTHORIZATION_FAILED).code());
            response.partitions().add(result);
            PartitionId id = topic == null || index < 0 ? null : new PartitionId(topic.id(), index);
            Long offset = id == null ? null : offsets.get(id);
            Partition partition = id == null || offset == null ? null : image.partition(id);
            if (id != null && offset != null && partition != null) {
                result.setStartOffset(offset)
                        .setLeaderEpoch(
                                KafkaIds.leaderEpoch(partition.leaderEpoch().value()));
                started.add(new Started(new ShareKey(group, id), result));
            }
        }
        return response;
    }

    private CompletableFuture<Started> askLeader(Started partition, long startNanos) {
        if (parts.nanos().getAsLong() - startNanos > PATIENCE_NANOS) {
            return CompletableFuture.completedFuture(partition);
        }
        return shares.figures().apply(partition.key()).handle((figures, problem) -> {
            if (problem == null) {
                partition.response().setStartOffset(figures.startOffset()).setLag(figures.backlog());
            }
            return partition;
        });
    }
}
