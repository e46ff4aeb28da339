package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;

/** Rejects a batch for an indexed topic if lookups would not find one of its records. Pure. */
final class KeyPlacement {
    private KeyPlacement() {}

    /**
     * Decompresses the batch if necessary.
     *
     * @return the request with the hashes of its keys, and the latest partition count that places all of them here
     */
    static AppendRequest check(Topic topic, AppendRequest request) throws RejectedException {
        RecordBatch batch = request.batch();
        int partition = request.partition().index();
        KeyScheme scheme = KeyScheme.of(partition, topic.partitions().size());
        int placedBy = request.claim().count() > 0 ? request.claim().count() : scheme.partitions();
        long[] hashes = new long[batch.recordCount()];
        int count = 0;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            for (int index = 0; walk.next(); index++) {
                ByteBuffer key = walk.key();
                if (key == null) {
                    continue;
                }
                byte[] bytes = new byte[key.remaining()];
                key.get(key.position(), bytes);
                placedBy = Math.min(placedBy, StaleKeys.countOf(topic, partition, DefaultHash.MURMUR2.of(bytes)));
                if (placedBy == 0) {
                    throw new RejectedException(misplaced(topic, scheme, key, index));
                }
                hashes[count++] = scheme.hash(key);
            }
        } catch (MalformedBatchException e) {
            throw new RejectedException(Failure.invalid("The keys of the batch cannot be indexed: " + e.getMessage()));
        }
        // A batch that compresses so well has few distinct keys.
        int kept = (long) count * Long.BYTES > batch.length() ? moveDistinctToFront(hashes, count) : count;
        return request.withKeys(BatchKeys.of(kept == hashes.length ? hashes : Arrays.copyOf(hashes, kept)))
                .withPartitionCount(placedBy);
    }

    private static int moveDistinctToFront(long[] hashes, int count) {
        Arrays.sort(hashes, 0, count);
        int distinct = 0;
        for (int index = 0; index < count; index++) {
            if (distinct == 0 || hashes[index] != hashes[distinct - 1]) {
                hashes[distinct++] = hashes[index];
            }
        }
        return distinct;
    }

    private static Failure misplaced(Topic topic, KeyScheme scheme, ByteBuffer key, int index) {
        String message = "With key.index=true, the key of record " + index + " of the batch belongs in partition "
                + KeyScheme.partitionOf(key, scheme.partitions()) + ", not " + scheme.partition()
                + ". Set no partition, and use Kafka's Java partitioner (murmur2); in librdkafka, set"
                + " partitioner=murmur2_random. Topic: " + topic.name() + ".";
        return new Failure(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                message,
                Map.of(SchemaIdCheck.RECORD_INDEX, Integer.toString(index)));
    }
}
