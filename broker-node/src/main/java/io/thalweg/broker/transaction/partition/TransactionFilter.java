package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionalBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns stored batches into what one reader may see of them. Use once, on one thread. */
public final class TransactionFilter {
    private final TransactionView view;
    private final BatchSeed seed;
    private final boolean hideAborted;
    private final boolean plain;
    private final Map<TransactionKey, Boolean> aborted = new HashMap<>();

    /**
     * @param hideAborted whether a Gap replaces each batch that was aborted below the view's high watermark
     * @param plain whether the other batches lose their transactional attribute and number
     */
    public TransactionFilter(TransactionView view, BatchSeed seed, boolean hideAborted, boolean plain) {
        this.view = view;
        this.seed = seed;
        this.hideAborted = hideAborted;
        this.plain = plain;
    }

    /** Returns the batches in one new buffer, or null if none of them has to change. */
    public @Nullable ByteBuffer apply(List<ByteBuffer> stored) {
        List<RecordBatch> visible = new ArrayList<>();
        boolean changes = false;
        int bytes = 0;
        for (ByteBuffer buffer : stored) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                boolean hidden = hideAborted && batch.isTransactional() && isAborted(batch);
                RecordBatch shown = hidden ? gapFor(batch) : batch;
                changes |= hidden || (plain && batch.isTransactional());
                bytes += shown.length();
                visible.add(shown);
            }
        }
        if (!changes) {
            return null;
        }
        ByteBuffer result = ByteBuffer.allocate(bytes);
        for (RecordBatch batch : visible) {
            if (plain && batch.isTransactional()) {
                TransactionalBatches.writePlain(batch, result);
            } else {
                result.put(batch.bytes());
            }
        }
        return result.flip();
    }

    private boolean isAborted(RecordBatch batch) {
        return aborted.computeIfAbsent(TransactionKey.of(batch), key -> view.isAborted(batch));
    }

    /** The Gap keeps the leader epoch, because a reader sends it back with its next position. */
    private RecordBatch gapFor(RecordBatch batch) {
        RecordBatch gap = CopiedBatches.abortedGap(batch.baseOffset(), batch.nextOffset(), seed);
        gap.stamp(batch.baseOffset(), batch.leaderEpoch(), 0);
        return gap;
    }
}
