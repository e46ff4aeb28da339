package io.thalweg.broker.rpc.admin;

import com.google.protobuf.ByteString;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.planning.PlannedMove;
import io.thalweg.metadata.planning.Rereplication;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.PartitionPositions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the bytes that moves copy, with one call per leader and topic. Never blocks. */
final class MoveSizes {
    private static final Logger LOG = LoggerFactory.getLogger(MoveSizes.class);

    private record Call(Endpoint leader, TopicId topic) {}

    private MoveSizes() {}

    /** Returns the local sizes of the partitions of the moves and of the running copies, as far as they are known. */
    static CompletableFuture<Map<PartitionUid, Long>> of(
            ClusterImage image, List<PlannedMove> moves, LeaderAsker leaders) {
        Stream<Partition> copying = MoveBatches.moving(image).stream()
                .filter(partition -> !Rereplication.copyTargets(partition).isEmpty());
        Map<Call, Map<Integer, PartitionUid>> calls = new HashMap<>();
        Stream.concat(moves.stream().map(PlannedMove::partition), copying).forEach(partition -> {
            Endpoint leader = peer(image, partition.leader());
            if (leader != null) {
                calls.computeIfAbsent(new Call(leader, partition.topic()), call -> new HashMap<>())
                        .put(partition.position(), partition.uid());
            }
        });
        Map<PartitionUid, Long> sizes = new ConcurrentHashMap<>();
        return CompletableFuture.allOf(calls.entrySet().stream()
                        .map(call -> ask(leaders, call.getKey(), call.getValue(), sizes))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> sizes);
    }

    static @Nullable Endpoint peer(ClusterImage image, @Nullable BrokerId id) {
        Broker broker = id == null ? null : image.broker(id);
        return broker == null ? null : broker.listener("peer");
    }

    private static CompletableFuture<Void> ask(
            LeaderAsker leaders, Call call, Map<Integer, PartitionUid> partitions, Map<PartitionUid, Long> sizes) {
        DescribePartitionsRequest request = DescribePartitionsRequest.newBuilder()
                .setTopicId(ByteString.copyFrom(call.topic().toBytes()))
                .addAllPartitions(partitions.keySet())
                .build();
        return leaders.ask(call.leader(), request)
                .thenAccept(response -> {
                    for (PartitionPositions log : response.getPositionsList()) {
                        PartitionUid uid = partitions.get(log.getPartition());
                        if (uid != null && log.hasSizeBytes()) {
                            sizes.put(uid, log.hasTiers() ? log.getTiers().getLocalBytes() : log.getSizeBytes());
                        }
                    }
                })
                .exceptionally(failure -> {
                    LOG.debug("Could not measure partitions at {}", call.leader(), failure);
                    return null;
                });
    }
}
