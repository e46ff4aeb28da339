package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.CallDeadline;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.PartitionLookup;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.DescribeErasureRequest;
import io.thalweg.proto.v1.DescribeErasureResponse;
import io.thalweg.proto.v1.EraseKeyRequest;
import io.thalweg.proto.v1.ErasureServiceGrpc;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import io.thalweg.proto.v1.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The erasure service. The method table checks its permissions. Thread-safe, never blocks. */
public final class ErasureEndpoint extends ErasureServiceGrpc.ErasureServiceImplBase {
    private static final long NO_MARK = -1;

    private final ImageView view;
    private final KeyRouter router;
    private final KeyLeaders brokers;

    public ErasureEndpoint(ImageView view, KeyRouter router, KeyLeaders brokers) {
        this.view = view;
        this.router = router;
        this.brokers = brokers;
    }

    @Override
    public void eraseKey(EraseKeyRequest request, StreamObserver<KeyAppendResponse> observer) {
        var client = (ServerCallStreamObserver<KeyAppendResponse>) observer;
        client.setOnCancelHandler(() -> {});
        Replies.send(erase(request, client).thenApply(PeerKeyResponse::getAppended), client);
    }

    /** An erasure travels as the append of a tombstone, whose condition the leader ignores. */
    private CompletableFuture<PeerKeyResponse> erase(EraseKeyRequest request, ServerCallStreamObserver<?> client) {
        KeyAppendRequest.Builder append = KeyAppendRequest.newBuilder()
                .setTopic(request.getTopic())
                .setKey(request.getKey())
                .setAbsent(true)
                .addRecords(Record.getDefaultInstance());
        if (request.hasProducer()) {
            append.setProducer(request.getProducer());
        }
        var message = PeerKeyRequest.newBuilder().setAppend(append).setErases(true);
        var call =
                new KeyCall(request.getTopic(), request.getProducer().getTopicId(), request.getKey(), message.build());
        try {
            requireLevel(view.image());
            call.validate();
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
        return router.send(call, CallDeadline.patienceNanos(), client::isCancelled);
    }

    private static void requireLevel(ClusterImage image) throws RejectedException {
        if (image.counters().featureLevel() < FeatureLevel.KEY_ERASURE) {
            throw new RejectedException(Failure.of(
                    ErrorReason.ERROR_REASON_FEATURE_LEVEL_UNSUPPORTED,
                    "The erasure of keys needs feature level " + FeatureLevel.KEY_ERASURE
                            + ". Upgrade all brokers, and finalize that level."));
        }
    }

    @Override
    public void describeErasure(DescribeErasureRequest request, StreamObserver<DescribeErasureResponse> client) {
        ((ServerCallStreamObserver<DescribeErasureResponse>) client).setOnCancelHandler(() -> {});
        try {
            Replies.send(describe(view.image(), request), client);
        } catch (RejectedException e) {
            Replies.send(CompletableFuture.failedFuture(e), client);
        }
    }

    private CompletableFuture<DescribeErasureResponse> describe(ClusterImage image, DescribeErasureRequest request)
            throws RejectedException {
        requireLevel(image);
        if (request.getOffset() < 0) {
            throw new RejectedException(Failure.invalid("offset must not be negative."));
        }
        Topic topic = PartitionLookup.topic(image, ByteString.EMPTY, request.getTopic());
        Partition partition = PartitionLookup.partition(image, topic, request.getPartition());
        List<Partition> others = new ArrayList<>();
        for (int index : KeyErasure.others(topic, request.getPartition())) {
            others.add(PartitionLookup.partition(image, topic, index));
        }
        return ask(image, partition, request.getOffset()).thenCompose(reports -> {
            if (reports.values().stream().anyMatch(PeerKeyResponse.Erasure::getNoMark)) {
                return KeyFailures.failed(Failure.invalid("The record at offset " + request.getOffset() + " of "
                        + image.nameOf(partition.id()) + " is not the tombstone of an erasure."));
            }
            Map<Integer, Long> marks = new HashMap<>();
            reports.values().forEach(report -> marks.putAll(report.getMarksMap()));
            List<Integer> ancestors = topic.lineage().growth().ancestorsOf(request.getPartition());
            var all = CompletableFuture.completedFuture(stages(image, partition, reports));
            for (Partition other : others) {
                int index = other.id().index();
                var mark = marks.isEmpty()
                        ? newestMark(image, other, ancestors.contains(index) ? 0 : NO_MARK)
                        : CompletableFuture.completedFuture(marks.getOrDefault(index, NO_MARK));
                var before = all;
                all = mark.thenCompose(offset -> offset == NO_MARK
                        ? before
                        : before.thenCombine(
                                ask(image, other, offset),
                                (known, more) -> ErasureStages.both(known, stages(image, other, more))));
            }
            return all.thenApply(
                    stages -> stages.setTopicId(ByteString.copyFrom(topic.id().toBytes()))
                            .putAllMarks(marks)
                            .build());
        });
    }

    /** Stands in for another partition's mark when the tombstone that names it is gone. */
    private CompletableFuture<Long> newestMark(ClusterImage image, Partition partition, long otherwise) {
        return ask(image, partition, 0)
                .thenApply(reports -> reports.values().stream()
                        .mapToLong(report -> report.getMarkEnd() - 1)
                        .reduce(otherwise, Math::max));
    }

    private static DescribeErasureResponse.Builder stages(
            ClusterImage image, Partition partition, Map<BrokerId, PeerKeyResponse.Erasure> reports) {
        return ErasureStages.of(image.brokers().stream().map(Broker::id).toList(), partition.replicas(), reports);
    }

    /** Returns the reports of the brokers that respond. */
    private CompletableFuture<Map<BrokerId, PeerKeyResponse.Erasure>> ask(
            ClusterImage image, Partition partition, long offset) {
        PeerKeyRequest question = PeerKeyRequest.newBuilder()
                .setTopicId(ByteString.copyFrom(partition.id().topic().toBytes()))
                .setPartition(partition.id().index())
                .setErasureAt(offset)
                .build();
        Map<BrokerId, PeerKeyResponse.Erasure> reports = new ConcurrentHashMap<>();
        var calls = image.brokers().stream()
                .map(broker -> brokers.ask(image, broker, partition.id(), question)
                        .handle((response, _) -> response != null && response.hasErasure()
                                ? reports.put(broker.id(), response.getErasure())
                                : null))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(calls).thenApply(_ -> reports);
    }
}
