package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.replication.view.LogCondition;
import io.thalweg.broker.replication.view.RecoveredLog;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes what a replica needs to know out of what the store recovered. Reads from the disk. */
public final class RecoveredLogReader {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveredLogReader.class);
    private static final int READ_BYTES = 1 << 20;

    private RecoveredLogReader() {}

    /** What a replica needs; {@link LogCondition#UNREADABLE} if it cannot be read because of damage. */
    public static RecoveredLog of(LogStore store, StoredLog log) {
        return of(store, log, () -> lastAppendTime(store, log));
    }

    /** Does not read the last batch: if that is damaged, the others may still be the only copy of their records. */
    static RecoveredLog ofPrevious(LogStore store, StoredLog log) {
        return of(store, log, log::lastAppendMillis);
    }

    private static RecoveredLog of(LogStore store, StoredLog log, LongSupplier lastAppendMillis) {
        try {
            return read(store, log, lastAppendMillis.getAsLong());
        } catch (LogDamage damage) {
            LOG.error("The log state of a replica cannot be read: {}.", damage.getMessage());
            return RecoveredLog.unreadable();
        }
    }

    private static RecoveredLog read(LogStore store, StoredLog log, long lastAppendMillis) {
        return new RecoveredLog(
                log.state().logStart(),
                log.state().highWatermark(),
                log.state().watermarkEpoch(),
                log.logEnd(),
                log.chain(),
                log.epochs(),
                tail(store, log),
                lastAppendMillis,
                true,
                log.unsyncedAcks(),
                log.damage() == null ? LogCondition.WHOLE : LogCondition.DAMAGED,
                ReplicaLogs.isIncomplete(store, log.id()),
                // Recovery may have truncated a damaged log below what its adoption vouches for.
                log.damage() == null ? ReplicaLogs.adoptedEpoch(store, log.id()) : 0);
    }

    private static List<RecordBatch> tail(LogStore store, StoredLog log) {
        List<RecordBatch> tail = new ArrayList<>();
        long offset = log.state().highWatermark();
        while (offset < log.logEnd()) {
            LogSlice slice = store.read(log.id(), offset, log.logEnd(), READ_BYTES);
            if (slice.isEmpty()) {
                throw new IllegalStateException("log " + log.id() + " has nothing at " + offset);
            }
            for (RecordBatch batch : RecordBatches.of(slice.batches())) {
                tail.add(batch);
            }
            offset = slice.nextOffset();
        }
        return tail;
    }

    private static long lastAppendTime(LogStore store, StoredLog log) {
        long last = 0;
        if (log.logEnd() > log.state().logStart()) {
            LogSlice slice = store.read(log.id(), log.logEnd() - 1, log.logEnd(), READ_BYTES);
            for (RecordBatch batch : RecordBatches.of(slice.batches())) {
                last = batch.appendTimeMillis();
            }
        }
        return last;
    }
}
