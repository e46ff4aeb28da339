package io.thalweg.broker.rpc.statistics;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.FinishedSpan;
import io.thalweg.proto.v1.GroupLag;
import io.thalweg.proto.v1.GroupOffsets;
import io.thalweg.proto.v1.PartitionLag;
import io.thalweg.proto.v1.TopicLag;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The lag of some groups: says what to ask of each leader, and sums the answers up. Not thread-safe. */
final class LagTable {

    /** In place of an offset or a count. */
    static final long UNKNOWN = -1;

    /**
     * @param finished if present, the next question counts the records after it
     * @param question its place in the request to the partition's leader
     */
    private record Cell(
            Partition partition, long committed, @Nullable FinishedSpan finished, int question) {}

    private record Row(GroupOffsets group, SortedMap<String, List<Cell>> topics) {}

    private final List<Row> rows = new ArrayList<>();
    private final Map<BrokerId, CountRecordsRequest.Builder> questions = new HashMap<>();

    /** @param groups all their partitions are in the image */
    LagTable(ClusterImage image, List<GroupOffsets> groups) {
        for (GroupOffsets group : groups) {
            SortedMap<String, List<Cell>> topics = new TreeMap<>();
            for (int at = 0; at < group.getPartitionUidsCount(); at++) {
                Partition partition =
                        Objects.requireNonNull(image.partition(new PartitionUid(group.getPartitionUids(at))));
                Topic topic = Objects.requireNonNull(image.topic(partition.topic()));
                FinishedSpan finished = group.getFinishedMap().get(group.getPartitionUids(at));
                topics.computeIfAbsent(topic.name(), name -> new ArrayList<>())
                        .add(cell(partition, group.getCommitted(at), finished));
            }
            rows.add(new Row(group, topics));
        }
    }

    private Cell cell(Partition partition, long committed, @Nullable FinishedSpan finished) {
        BrokerId leader = partition.leader();
        if (leader == null) {
            return new Cell(partition, committed, finished, 0);
        }
        var request = questions.computeIfAbsent(leader, id -> CountRecordsRequest.newBuilder());
        Cell cell = new Cell(partition, committed, finished, request.getOffsetsCount());
        request.addPartitionUids(partition.uid().value()).addOffsets(committed);
        if (finished != null) {
            request.addPartitionUids(partition.uid().value()).addOffsets(finished.getEnd());
        }
        return cell;
    }

    void forEachQuestion(BiConsumer<BrokerId, CountRecordsRequest> ask) {
        questions.forEach((leader, request) -> ask.accept(leader, request.build()));
    }

    /** @param answers of the leaders that answered */
    List<GroupLag> sum(Map<BrokerId, CountRecordsResponse> answers, boolean withPartitions) {
        List<GroupLag> groups = new ArrayList<>();
        for (Row row : rows) {
            GroupOffsets of = row.group();
            GroupLag.Builder group = GroupLag.newBuilder()
                    .setGroup(of.getGroup())
                    .setState(of.getState())
                    .setMembers(of.getMembers())
                    .setStalledMembers(of.getStalledMembers())
                    .setFailingRecords(of.getFailingRecords())
                    .setStalledHolds(of.getStalledHolds())
                    .setCoordinator(of.getCoordinator());
            row.topics().forEach((name, cells) -> {
                TopicLag topic = topic(name, cells, answers, withPartitions);
                group.addTopics(topic)
                        .setLag(group.getLag() + topic.getLag())
                        .setUnknownPartitions(group.getUnknownPartitions() + topic.getUnknownPartitions());
            });
            groups.add(group.build());
        }
        return groups;
    }

    private static TopicLag topic(
            String name, List<Cell> cells, Map<BrokerId, CountRecordsResponse> answers, boolean withPartitions) {
        TopicLag.Builder topic = TopicLag.newBuilder().setTopic(name);
        cells.sort(Comparator.comparingInt(cell -> cell.partition().position()));
        for (Cell cell : cells) {
            BrokerId leader = cell.partition().leader();
            PartitionLag.Builder partition = partition(cell, leader == null ? null : answers.get(leader));
            if (partition.getLag() == UNKNOWN) {
                topic.setUnknownPartitions(topic.getUnknownPartitions() + 1);
            } else {
                topic.setLag(topic.getLag() + partition.getLag());
            }
            if (withPartitions) {
                topic.addPartitions(partition);
            }
        }
        return topic.build();
    }

    private static PartitionLag.Builder partition(Cell cell, @Nullable CountRecordsResponse counts) {
        return PartitionLag.newBuilder()
                .setPartition(cell.partition().position())
                .setCommitted(cell.committed())
                .setLogStart(counts == null ? UNKNOWN : counts.getLogStarts(cell.question()))
                .setHighWatermark(counts == null ? UNKNOWN : counts.getHighWatermarks(cell.question()))
                .setLag(counts == null ? UNKNOWN : lag(cell, counts))
                .setExpired(counts == null ? 0 : expired(cell, counts.getLogStarts(cell.question())));
    }

    /** Unfinished offsets may have lost their records, and ranges beyond the log belong to an earlier history. */
    private static long lag(Cell cell, CountRecordsResponse counts) {
        long records = counts.getRecords(cell.question());
        FinishedSpan finished = cell.finished();
        return finished == null || finished.getEnd() > counts.getHighWatermarks(cell.question() + 1)
                ? records
                : Math.min(records, finished.getUnfinished() + counts.getRecords(cell.question() + 1));
    }

    private static long expired(Cell cell, long logStart) {
        long first = Math.max(cell.committed(), cell.partition().deliberateTrim());
        return cell.committed() == UNKNOWN ? 0 : Math.max(0, logStart - first);
    }
}
