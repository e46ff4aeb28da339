package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.codec.varint.FinishedRuns;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.proto.v1.BrokerStatistics;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import io.thalweg.proto.v1.DescribeLagRequest;
import io.thalweg.proto.v1.DescribeStatisticsRequest;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.FinishedSpan;
import io.thalweg.proto.v1.GroupOffsets;
import io.thalweg.proto.v1.ReportGroupsResponse;
import io.thalweg.proto.v1.ReportReadersRequest;
import io.thalweg.proto.v1.ReportReadersResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The reports of this broker. */
public final class LocalReports implements BrokerReports {

    private static final int MOST_CALLS = 64;

    /** Bounds the memory of a page, and the time for which it occupies the partition loops. */
    private static final int MAX_GROUPS_PER_SHARD = 64;

    private final BrokerId self;
    private final ImageView view;
    private final GroupAccess coordinators;
    private final PartitionAccess partitions;
    private final Function<DescribeStatisticsRequest, BrokerStatistics> statistics;
    private final LocalTopicUsage usage;
    private final Executor worker;
    private final FenceScan fences;
    private final CallLimit limit = new CallLimit(MOST_CALLS);

    /** @param worker a single thread, which may wait for the disk */
    public LocalReports(
            BrokerId self,
            ImageView view,
            GroupAccess coordinators,
            PartitionAccess partitions,
            Function<DescribeStatisticsRequest, BrokerStatistics> statistics,
            LocalTopicUsage usage,
            Executor worker) {
        this.self = self;
        this.view = view;
        this.coordinators = coordinators;
        this.partitions = partitions;
        this.statistics = statistics;
        this.usage = usage;
        this.worker = worker;
        this.fences = new FenceScan(partitions);
    }

    @Override
    public CompletableFuture<BrokerStatistics> statistics(DescribeStatisticsRequest request) {
        return CompletableFuture.completedFuture(statistics.apply(request));
    }

    @Override
    public CompletableFuture<ReportGroupsResponse> groups(DescribeLagRequest request) {
        return bounded(() -> groupsAfter(request.getAfter(), request));
    }

    private CompletableFuture<ReportGroupsResponse> groupsAfter(String after, DescribeLagRequest request) {
        Set<String> named = new HashSet<>(request.getGroupsList());
        var shards = coordinators.describeShards(
                group -> group.value().compareTo(after) > 0 && (named.isEmpty() || named.contains(group.value())),
                MAX_GROUPS_PER_SHARD + 1);
        // A shard that cannot commit must not hide the others.
        shards.values()
                .forEach(shard -> shard.completeOnTimeout(Optional.empty(), TIMEOUT_MILLIS / 2, TimeUnit.MILLISECONDS));
        return CompletableFuture.allOf(shards.values().toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(answered -> page(shards, request), worker);
    }

    private CompletableFuture<ReportGroupsResponse> page(
            Map<Integer, CompletableFuture<Optional<List<GroupDescription>>>> shards, DescribeLagRequest request) {
        String topic = request.getTopic();
        ReportGroupsResponse.Builder response = ReportGroupsResponse.newBuilder();
        List<GroupDescription> all = new ArrayList<>();
        shards.forEach((index, shard) -> shard.join().ifPresent(groups -> {
            response.addShards(index);
            all.addAll(groups);
        }));
        // Only up to this name has every shard returned all its groups.
        Optional<GroupId> end = shards.values().stream()
                .flatMap(shard -> shard.join().stream())
                .filter(groups -> groups.size() > MAX_GROUPS_PER_SHARD)
                .map(groups -> groups.get(MAX_GROUPS_PER_SHARD - 1).group())
                .min(Comparator.naturalOrder());
        end.ifPresent(last -> all.removeIf(group -> group.group().compareTo(last) > 0));
        all.sort(Comparator.comparing(GroupDescription::group));
        ClusterImage image = view.image();
        GroupPage page = new GroupPage(image, name -> topic.isEmpty() || topic.equals(name), !topic.isEmpty());
        Iterator<GroupDescription> left = all.iterator();
        while (left.hasNext() && !page.isFull()) {
            page.add(offsets(image, left.next()));
        }
        if (page.groups().isEmpty() && end.isPresent()) {
            return groupsAfter(end.get().value(), request);
        }
        response.addAllGroups(page.groups()).setMore(left.hasNext() || end.isPresent());
        return CompletableFuture.completedFuture(response.build());
    }

    private GroupOffsets offsets(ClusterImage image, GroupDescription group) {
        Map<PartitionId, Long> read = new LinkedHashMap<>();
        group.offsets().forEach((partition, committed) -> read.put(partition, committed.offset()));
        for (var member : group.members()) {
            member.assigned().keySet().forEach(partition -> read.putIfAbsent(partition, LagTable.UNKNOWN));
        }
        group.holds().holds().forEach(hold -> read.putIfAbsent(hold.partition(), LagTable.UNKNOWN));
        ClassicDescription classic = group.classic();
        if (classic != null) {
            classic.members().stream()
                    .flatMap(member -> member.owned().stream())
                    .forEach(partition -> read.putIfAbsent(partition, LagTable.UNKNOWN));
        }
        GroupOffsets.Builder offsets = GroupOffsets.newBuilder()
                .setGroup(group.group().value())
                .setState(GroupMessages.state(group))
                .setMembers(group.size())
                .setStalledMembers(group.stalls().size())
                .setFailingRecords(group.failingRecords())
                .setStalledHolds(group.holds().stalled())
                .setStreams(classic != null && classic.protocol().equals(ClassicDescription.STREAMS))
                .setCoordinator(self.value());
        read.forEach((id, committed) -> {
            Partition partition = image.partition(id);
            if (partition != null) {
                offsets.addPartitionUids(partition.uid().value()).addCommitted(committed);
                Optional.ofNullable(group.offsets().get(id))
                        .flatMap(commit -> FinishedRuns.parse(commit.offset(), commit.metadata()))
                        .ifPresent(runs -> offsets.putFinished(partition.uid().value(), span(runs)));
            }
        });
        return offsets.build();
    }

    private static FinishedSpan span(FinishedRuns runs) {
        return FinishedSpan.newBuilder()
                .setEnd(runs.end())
                .setUnfinished(runs.unfinished())
                .build();
    }

    @Override
    public CompletableFuture<ReportReadersResponse> readers(ReportReadersRequest request) {
        return bounded(() -> ReaderFloors.report(coordinators.readers(), view::image, request, worker));
    }

    @Override
    public CompletableFuture<CountRecordsResponse> count(CountRecordsRequest request) {
        if (request.getOffsetsCount() != request.getPartitionUidsCount()
                || (request.getFencesCount() > 0 && request.getFencesCount() != request.getOffsetsCount())) {
            return CompletableFuture.failedFuture(
                    new RejectedException(Failure.invalid("There must be one offset for each partition.")));
        }
        return bounded(() -> CompletableFuture.supplyAsync(() -> countNow(request), worker));
    }

    private CountRecordsResponse countNow(CountRecordsRequest request) {
        ClusterImage image = view.image();
        CountRecordsResponse.Builder counts = CountRecordsResponse.newBuilder();
        for (int at = 0; at < request.getPartitionUidsCount(); at++) {
            int uid = request.getPartitionUids(at);
            Partition partition = uid < 1 ? null : image.partition(new PartitionUid(uid));
            if (request.getFencesCount() > 0) {
                counts.addFences(fences.answer(partition, request.getOffsets(at), request.getFences(at), coordinators));
            } else if (partition == null || !addCount(partition.id(), request.getOffsets(at), counts)) {
                counts.addRecords(LagTable.UNKNOWN)
                        .addLogStarts(LagTable.UNKNOWN)
                        .addHighWatermarks(LagTable.UNKNOWN)
                        .addRecordsEnds(LagTable.UNKNOWN);
            }
        }
        return counts.build();
    }

    private boolean addCount(PartitionId partition, long offset, CountRecordsResponse.Builder counts) {
        OptionalLong records = partitions.recordsFrom(partition, offset);
        if (records.isEmpty()
                || !(partitions.positions(partition) instanceof Outcome.Found<PartitionPositions> found)) {
            return false;
        }
        counts.addRecords(records.getAsLong())
                .addLogStarts(found.value().logStart())
                .addHighWatermarks(found.value().highWatermark())
                .addRecordsEnds(found.value().recordsEnd());
        return true;
    }

    @Override
    public CompletableFuture<DescribeTopicUsageResponse> topicUsage(DescribeTopicUsageRequest request) {
        return bounded(() -> CompletableFuture.supplyAsync(() -> usage.report(request), worker));
    }

    private <T> CompletableFuture<T> bounded(Supplier<CompletableFuture<T>> call) {
        return limit.run(call).orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    }
}
