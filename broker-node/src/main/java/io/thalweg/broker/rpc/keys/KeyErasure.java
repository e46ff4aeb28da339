package io.thalweg.broker.rpc.keys;

import com.google.protobuf.ByteString;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.rpc.queue.leader.LocalAppends;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Appends the marks of an erasure: first in the other partitions that may store the key, and then in its own. A stored
 * tombstone therefore proves that all marks exist. It does not wait for the index of the key's partition.
 */
record KeyErasure(Inheritance inheritance, LocalAppends appends, long wallMillis) {

    /** In the key's own partition. */
    CompletableFuture<PeerKeyResponse> erase(PeerKeyRequest request) {
        KeyAppendRequest tombstone = request.getAppend();
        Topic topic = inheritance.topic();
        PeerKeyRequest inherited = request.toBuilder()
                .setInherited(true)
                .setAppend(tombstone.toBuilder().clearProducer())
                .build();
        List<CompletableFuture<PeerKeyResponse>> marks = others(topic, id().index()).stream()
                .map(index -> inheritance.leaders().apply(new PartitionId(topic.id(), index), inherited))
                .toList();
        return CompletableFuture.allOf(marks.toArray(CompletableFuture<?>[]::new))
                .thenCompose(_ -> {
                    String offsets = marks.stream()
                            .map(CompletableFuture::join)
                            .filter(PeerKeyResponse::hasAppended)
                            .map(PeerKeyResponse::getAppended)
                            .map(mark -> mark.getPartition() + ":" + mark.getLastOffset())
                            .collect(Collectors.joining(","));
                    KeyAppendRequest.Builder own = tombstone.toBuilder();
                    if (!offsets.isEmpty()) {
                        own.getRecordsBuilder(0)
                                .addHeadersBuilder()
                                .setName(ErasureMarks.OTHERS_HEADER)
                                .setValue(ByteString.copyFromUtf8(offsets));
                    }
                    return append(own.build(), false);
                });
    }

    /**
     * In any other partition. A mark causes a rewrite, so the partition gets one only if it is an ancestor, or if its
     * index cannot vouch for all that its replicas may store.
     *
     * @param topic with all its splits
     * @param vouches whether this replica stores only indexed records, none of which is misplaced
     */
    CompletableFuture<PeerKeyResponse> eraseElsewhere(
            KeyAppendRequest tombstone, Topic topic, Supplier<CompletableFuture<Boolean>> vouches) {
        int owner = KeyScheme.partitionOf(
                tombstone.getKey().asReadOnlyByteBuffer(), topic.partitions().size());
        // A follower that was down may not have applied a trim yet.
        boolean needed = topic.growth().ancestorsOf(owner).contains(id().index())
                || inheritance.partition().hiddenTo() > 0;
        return needed
                ? append(tombstone, true)
                : vouches.get()
                        .thenCompose(clean -> clean
                                ? CompletableFuture.completedFuture(PeerKeyResponse.getDefaultInstance())
                                : append(tombstone, true));
    }

    /**
     * The other partitions that may have had the keys of this one. An altered topic may have grown, or may have had
     * keys in any partition before it got its index.
     */
    static List<Integer> others(Topic topic, int partition) {
        return topic.version() == topic.createdIndex()
                ? topic.growth().ancestorsOf(partition)
                : IntStream.range(0, topic.partitions().size())
                        .filter(index -> index != partition)
                        .boxed()
                        .toList();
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
