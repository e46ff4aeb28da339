package io.thalweg.broker.app;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.util.HashMap;
import java.util.Map;

/** Finds the fences of indexed topics in the logs of a survivor, whose image may lack them. */
final class ChildLogs {

    private ChildLogs() {}

    /** For each log that may be a child with an unknown fence, the offset to take for it. */
    static Map<PartitionUid, Long> beginnings(ClusterImage image, LogStore store, Map<PartitionUid, StoredLog> logs) {
        Map<PartitionUid, Long> found = new HashMap<>();
        logs.forEach((uid, log) -> {
            Partition known = image.partition(uid);
            if (log.logEnd() > 0
                    && (known == null || image.topicOf(known).growth().isClosed(known.position()))) {
                found.put(uid, beginning(store, log));
            }
        });
        return found;
    }

    /**
     * The end of the leading gap, or a later offset after a cleaning. Deleted records may have superseded those of the
     * parent, which lookups notice only by a log start above the fence. If the result is then too low, the parent's
     * index reports misplaced records.
     */
    private static long beginning(LogStore store, StoredLog log) {
        long offset = log.state().logStart();
        try {
            var tracker = new LayoutTracker(store, log.id());
            tracker.recover(offset, log.state().highWatermark(), log.epochs());
            long visibleStart = tracker.layout(offset, false).earliest();
            if (visibleStart > 0) {
                return visibleStart - 1;
            }
            LogSlice slice = store.read(log.id(), offset, log.logEnd(), 1);
            while (!slice.isEmpty() && RecordBatch.wrap(slice.batches()).isControl()) {
                offset = slice.nextOffset();
                slice = store.read(log.id(), offset, log.logEnd(), 1);
            }
            return offset;
        } catch (LogDamage unreadable) {
            return offset;
        }
    }
}
