package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.util.ArrayList;
import java.util.List;

/** Recognizes the control batches of a stored log. Reads small batches only. */
public final class ControlBatches {

    /** A longer batch is withheld, or a client's: it need not be read to know which. */
    private static final int MAX_BYTES = 1 << 10;

    private ControlBatches() {}

    /**
     * Where the batch that ends at an offset begins if it is a control batch, else the offset. A gap that is
     * {@linkplain CopiedBatches#isContent content} counts as a client's batch.
     */
    static long before(LogStore store, LogId log, long end) {
        List<BatchOutline> last = new ArrayList<>(1);
        store.outline(log, end - 1, end, last::add);
        if (!last.isEmpty() && last.get(0).length() > MAX_BYTES) {
            return last.get(0).withheld() ? last.get(0).baseOffset() : end;
        }
        try {
            LogSlice slice = store.read(log, end - 1, end, 1);
            return !slice.isEmpty() && !CopiedBatches.isContent(RecordBatch.wrap(slice.batches()))
                    ? slice.baseOffset()
                    : end;
        } catch (LogDamage damage) {
            // It counts as a client's batch, so its readers come to it, and report the damage.
            return end;
        }
    }

    /**
     * Whether the batch at an offset is an EpochStart. If it is, all earlier epochs of the log begin with one too,
     * because the feature level only rises.
     */
    public static boolean isEpochStart(LogStore store, LogId log, long offset) {
        List<BatchOutline> found = new ArrayList<>(1);
        store.outline(log, offset, offset + 1, found::add);
        if (found.isEmpty() || found.get(0).length() > MAX_BYTES) {
            return false;
        }
        try {
            LogSlice slice = store.read(log, offset, offset + 1, 1);
            return !slice.isEmpty()
                    && ControlRecords.asEpochStart(RecordBatch.wrap(slice.batches()))
                            .isPresent();
        } catch (LogDamage damage) {
            // As above: a reader reports the damage.
            return false;
        }
    }
}
