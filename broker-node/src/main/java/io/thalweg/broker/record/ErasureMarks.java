package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The batches that erase a key. A <i>mark</i> has one tombstone, and a flag in its header. Consumers ignore the flag,
 * copies keep it, and no producer can set it. Layout: docs/design/protocols.md#batch-format.
 */
public final class ErasureMarks {
    private ErasureMarks() {}

    /** Turns an unstamped batch of one tombstone into a mark, in place. */
    public static RecordBatch mark(RecordBatch tombstone, BatchSeed seed) {
        ByteBuffer bytes = tombstone.bytes().slice();
        bytes.put(BatchHeader.FLAGS_OFFSET, BatchHeader.ERASURE_FLAG);
        RecordBatch mark = RecordBatch.wrap(bytes);
        bytes.putInt(BatchHeader.CRC_OFFSET, mark.computeCrc(seed));
        return mark;
    }

    /** The erased key; null unless the batch is a well-formed mark. */
    public static @Nullable ByteBuffer keyOf(RecordBatch batch) {
        if (!batch.isErasure() || batch.lastOffsetDelta() != 0) {
            return null;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            return walk.next() && !walk.hasValue() ? walk.toPlain().key() : null;
        } catch (MalformedBatchException e) {
            return null;
        }
    }
}
