package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.DescribePartitionsResponse;
import io.thalweg.proto.v1.PartitionPositions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tells the log positions of partitions that this broker leads. Thread-safe. */
final class LocalPositions {

    private final ImageView view;
    private final PartitionAccess partitions;
    private final LeaderHints hints;
    private final BrokerId self;
    private final boolean forBrokers;
    private final KnownWriters writers;

    LocalPositions(
            ImageView view,
            PartitionAccess partitions,
            LeaderHints hints,
            BrokerId self,
            boolean forBrokers,
            KnownWriters writers) {
        this.writers = writers;
        this.forBrokers = forBrokers;
        this.view = view;
        this.partitions = partitions;
        this.hints = hints;
        this.self = self;
    }

    CompletableFuture<DescribePartitionsResponse> describe(DescribePartitionsRequest request) throws RejectedException {
        ClusterImage image = view.image();
        TopicId id = PartitionLookup.id(request.getTopicId(), "");
        if (forBrokers && id != null && image.inTrash(id)) {
            return CompletableFuture.completedFuture(sizes(id, request.getPartitionsList()));
        }
        Topic topic = PartitionLookup.topic(image, request.getTopicId(), "");
        List<Integer> wanted = new ArrayList<>(new LinkedHashSet<>(request.getPartitionsList()));
        if (wanted.isEmpty()) {
            for (PartitionUid uid : topic.partitions()) {
                Partition partition = image.partition(uid);
                if (partition != null && partition.ledBy(self)) {
                    wanted.add(partition.id().index());
                }
            }
        }
        DescribePartitionsResponse.Builder response = DescribePartitionsResponse.newBuilder();
        for (int index : wanted) {
            response.addPositions(
                    position(PartitionLookup.partition(image, topic, index).id()));
        }
        if (forBrokers && request.getWriter() != 0) {
            response.setWriter(writers.metadataOf(topic, request.getWriter()));
        }
        return forBrokers && request.getSampleKeys()
                ? new KeySampler(partitions, topic.id()).addTo(response.build())
                : CompletableFuture.completedFuture(response.build());
    }

    /** A broker that moves the partitions of a topic in the trash needs their sizes. */
    private DescribePartitionsResponse sizes(TopicId topic, List<Integer> indexes) {
        DescribePartitionsResponse.Builder response = DescribePartitionsResponse.newBuilder();
        indexes.forEach(index -> addSizes(
                new PartitionId(topic, index), response.addPositionsBuilder().setPartition(index)));
        return response.build();
    }

    private void addSizes(PartitionId partition, PartitionPositions.Builder position) {
        partitions.totalBytes(partition).ifPresent(position::setSizeBytes);
        TierRoot root = partitions.tier(partition);
        if (!root.isEmpty()) {
            position.getTiersBuilder()
                    .setLocalStart(partitions.localStart(partition).orElse(root.endOffset()))
                    .setLocalBytes(partitions.sizeBytes(partition).orElse(0))
                    .setRemoteEnd(root.endOffset())
                    .setRemoteBytes(root.bytes());
        }
    }

    private PartitionPositions position(PartitionId partition) {
        PartitionPositions.Builder position = PartitionPositions.newBuilder().setPartition(partition.index());
        partitions
                .positions(partition)
                .dispatch(
                        positions -> {
                            if (positions.leading()) {
                                position.setLogStart(positions.logStart())
                                        .setHighWatermark(positions.highWatermark())
                                        .setLogEnd(positions.logEnd());
                                addSizes(partition, position);
                                OpenTransaction blocking = positions.blocking();
                                if (!positions.knowsEnd()) {
                                    position.setHighWatermark(-1)
                                            .setError(StatusMapper.status(RefusalMapper.unknownEnd()));
                                } else if (blocking != null) {
                                    position.getBlockingTransactionBuilder()
                                            .setProducerId(blocking.producerId())
                                            .setNumber(blocking.number())
                                            .setFirstOffset(positions.lastStableOffset())
                                            .setStartTimeMillis(blocking.startTimeMillis());
                                }
                            } else {
                                position.setError(StatusMapper.status(hints.notLeader(partition)));
                            }
                        },
                        refusal -> position.setError(
                                StatusMapper.status(RefusalMapper.failure(refusal, partition, hints))));
        return position.build();
    }
}
