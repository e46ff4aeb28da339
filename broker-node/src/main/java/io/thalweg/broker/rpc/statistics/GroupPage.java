package io.thalweg.broker.rpc.statistics;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.GroupOffsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Collects whole groups for one message, until it is full. Not thread-safe. */
final class GroupPage {

    /** In partitions, which take up to 40 bytes each. Stock gRPC clients accept 4 MiB. */
    private static final int MOST_WEIGHT = 50_000;

    private static final int BYTES_PER_WEIGHT = 40;

    private final ClusterImage image;
    private final Predicate<String> wantedTopics;
    private final boolean onlyReaders;
    private final Map<TopicId, Boolean> wanted = new HashMap<>();
    private final List<GroupOffsets> groups = new ArrayList<>();
    private int weight;

    /** @param onlyReaders leaves out a group that reads none of the wanted topics */
    GroupPage(ClusterImage image, Predicate<String> wantedTopics, boolean onlyReaders) {
        this.image = image;
        this.wantedTopics = wantedTopics;
        this.onlyReaders = onlyReaders;
    }

    /**
     * Adds the group with all partitions of its wanted topics. Records wait for a group also in the partitions in which
     * it has not committed yet.
     */
    void add(GroupOffsets group) {
        Map<Integer, Long> committed = new HashMap<>();
        Map<TopicId, Topic> topics = new LinkedHashMap<>();
        for (int at = 0; at < group.getPartitionUidsCount(); at++) {
            Partition partition = image.partition(new PartitionUid(group.getPartitionUids(at)));
            Topic topic = partition == null ? null : image.topic(partition.topic());
            if (topic != null && wanted.computeIfAbsent(topic.id(), id -> wantedTopics.test(topic.name()))) {
                committed.put(group.getPartitionUids(at), group.getCommitted(at));
                topics.put(topic.id(), topic);
            }
        }
        GroupOffsets.Builder kept = group.toBuilder().clearPartitionUids().clearCommitted();
        for (Topic topic : topics.values()) {
            for (PartitionUid uid : topic.partitions()) {
                kept.addPartitionUids(uid.value()).addCommitted(committed.getOrDefault(uid.value(), LagTable.UNKNOWN));
            }
            weight += topic.partitions().size() + weightOfName(topic.name().length());
        }
        if (!onlyReaders || !topics.isEmpty()) {
            weight += weightOfName(group.getGroupBytes().size());
            groups.add(kept.build());
        }
    }

    private static int weightOfName(int bytes) {
        return 1 + bytes / BYTES_PER_WEIGHT;
    }

    boolean isFull() {
        return weight >= MOST_WEIGHT;
    }

    List<GroupOffsets> groups() {
        return groups;
    }
}
