package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Appends the marks of an erasure: first in the ancestors of the key's partition, and then there. A stored tombstone
 * therefore proves that all marks exist. It needs no lookup, so it does not wait for the index.
 */
record KeyErasure(Inheritance inheritance, LocalAppends appends, long wallMillis) {

    CompletableFuture<PeerKeyResponse> erase(PeerKeyRequest request) {
        KeyAppendRequest tombstone = request.getAppend();
        if (request.getInherited()) {
            return append(tombstone, true);
        }
        Topic topic = inheritance.topic();
        PeerKeyRequest inherited = request.toBuilder()
                .setInherited(true)
                .setAppend(tombstone.toBuilder().clearProducer())
                .build();
        List<CompletableFuture<PeerKeyResponse>> marks = ancestors(topic, id().index()).stream()
                .map(index -> inheritance.leaders().apply(new PartitionId(topic.id(), index), inherited))
                .toList();
        return CompletableFuture.allOf(marks.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    KeyAppendRequest.Builder own = tombstone.toBuilder();
                    if (!marks.isEmpty()) {
                        own.getRecordsBuilder(0)
                                .addHeadersBuilder()
                                .setName(ErasureMarks.ANCESTORS_HEADER)
                                .setValue(ByteString.copyFromUtf8(marks.stream()
                                        .map(mark -> Long.toString(
                                                mark.join().getAppended().getLastOffset()))
                                        .collect(Collectors.joining(","))));
                    }
                    return append(own.build(), false);
                });
    }

    /** The partitions that have had the keys of this one, the parent first. */
    static List<Integer> ancestors(Topic topic, int partition) {
        return topic.lineage().growth().ancestorsOf(partition);
    }

    /** Fails if an undo could bring the key back in a partition that it left before the topic had its index. */
    static CompletableFuture<Void> requireFinalTrims(ClusterImage image, Topic topic, int partition) {
        List<Integer> marked = ancestors(topic, partition);
        for (int index : topic.growth().ancestorsOf(partition)) {
            Partition former = image.partition(new PartitionId(topic.id(), index));
            if (former != null && !marked.contains(index) && former.hiddenTo() > former.trimmedTo()) {
                return KeyFailures.failed(KeyFailures.unusable(
                        topic,
                        "misplaced",
                        "The erasure would miss the records that an undo can bring back in " + topic.name() + "-"
                                + index + ", where the key was before the topic had its index. Repeat the trim with"
                                + " --now, or wait until it is final."));
            }
        }
        return CompletableFuture.allOf();
    }

    private PartitionId id() {
        return inheritance.partition().id();
    }

    private CompletableFuture<PeerKeyResponse> append(KeyAppendRequest tombstone, boolean inherited) {
        Topic topic = inheritance.topic();
        try {
            RecordBatch batch =
                    KeyMessages.batch(tombstone, id(), topic.config().maxMessageBytes(), wallMillis);
            var seed = BatchIntake.seed(id());
            RecordBatch mark = inherited
                    ? ErasureMarks.inherited(tombstone.getKey().asReadOnlyByteBuffer(), seed, wallMillis)
                    : ErasureMarks.mark(batch, seed);
            return appends.append(KeyMessages.append(tombstone, mark, topic, id().index()))
                    .thenApply(stored -> KeyMessages.appended(stored, id().index(), 1));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
