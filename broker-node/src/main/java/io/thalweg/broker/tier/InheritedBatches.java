package io.thalweg.broker.tier;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionalBatches;
import io.thalweg.metadata.model.Partition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Converts the batches of another topic to what a restore would have appended: copies without producers, and gaps in
 * place of aborted batches and markers. They get leader epoch 0, which precedes every epoch of this cluster. A second
 * conversion changes nothing.
 *
 * @param endOffset the inherited end, which is a segment boundary unless later batches were merged with earlier ones
 */
record InheritedBatches(long endOffset, BatchSeed seed) {

    static InheritedBatches of(Partition partition) {
        UUID topic = partition.topic().value();
        return new InheritedBatches(
                partition.tier().inheritance().endOffset(),
                new BatchSeed(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition.position()));
    }

    /** Returns the same number of batches. The block must have passed its checksum, because they get new ones. */
    ByteBuffer convert(TierBlock block, ByteBuffer stored) {
        if (block.baseOffset() >= endOffset) {
            return stored;
        }
        List<RecordBatch> batches = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.of(stored)) {
            batches.add(batch.baseOffset() < endOffset ? convert(batch, block.isAborted(batches.size())) : batch);
        }
        ByteBuffer result = ByteBuffer.allocate(
                batches.stream().mapToInt(RecordBatch::length).sum());
        batches.forEach(batch -> result.put(batch.bytes()));
        return result.flip();
    }

    private RecordBatch convert(RecordBatch batch, boolean aborted) {
        if (aborted || !CopiedBatches.isContent(batch)) {
            return CopiedBatches.wideGap(batch.baseOffset(), batch.nextOffset(), seed, 0);
        }
        RecordBatch copy =
                CopiedBatches.copy(batch.isTransactional() ? TransactionalBatches.plain(batch) : batch, seed);
        copy.stamp(batch.baseOffset(), 0, batch.appendTimeMillis());
        return copy;
    }
}
