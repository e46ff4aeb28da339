package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;

/**
 * Retention by age and size for a log that is or was compacted. The store cannot tell it: to the store a part is as
 * young as its cleaning, and during a cleaning the records count twice.
 */
final class LogicalRetention {

    /** Its own header and that of a batch inside; the closing batch of an empty clean section is shorter. */
    private static final int LEAST_PART_BYTES = 2 * RecordBatch.HEADER_BYTES;

    private final LogicalLog log;
    private final RetentionLimits limits;
    private long passedTo;
    private long partsEnd;
    private long bytesLeft;

    /** Whether the last batch was stamped by a wrong clock, and stays unless a later one goes. */
    private boolean inDoubt;

    private LogicalRetention(LogicalLog log, RetentionLimits limits) {
        this.log = log;
        this.limits = limits;
        this.passedTo = log.layout().logStart();
    }

    /** Goes over the batches from the log start for as long as the limits let them pass. */
    static LogicalRetention over(LogicalLog log, RetentionLimits limits) {
        LogicalRetention retention = new LogicalRetention(log, limits);
        retention.walk();
        return retention;
    }

    /** The log start, or the end of the last batch that may go. */
    long passedTo() {
        return passedTo;
    }

    /** The end of the last part that may go, 0 if none may. */
    long partsEnd() {
        return partsEnd;
    }

    private void walk() {
        long from = passedTo;
        Directory directory = log.directory();
        CleanSection cleanSection = log.layout().cleanSection();
        if (cleanSection != null
                && cleanSection.recordsEnd() > 0
                && directory.parts().isEmpty()) {
            return;
        }
        if (log.store().sizeBytes(log.id()) >= limits.keepBytes()) {
            bytesLeft = directory.bytesFrom(from)
                    + log.visibleBytes(from, log.layout().highWatermark());
        }
        for (Part part : directory.partsFrom(from)) {
            if (!passes(part)) {
                return;
            }
        }
        long end = log.stableEnd();
        log.outline(from, batch -> batch.baseOffset() < end && passes(batch));
    }

    private boolean passes(Part part) {
        Part.Times times = part.times();
        if (limits.passes(times.newestAppendMillis(), bytesLeft - part.bytes())) {
            return passes(part.nextOffset(), times.newestAppendMillis(), part.bytes());
        }
        if (!limits.passes(times.oldestAppendMillis(), bytesLeft)
                && !limits.isFromTheFuture(times.newestAppendMillis())) {
            return false;
        }
        boolean read = false;
        for (RecordBatch batch : RecordBatches.of(log.batchesOf(part))) {
            read = true;
            if (!passes(batch.nextOffset(), batch.appendTimeMillis(), batch.length())) {
                return false;
            }
        }
        return read;
    }

    /** What a withheld batch holds lies before it, so it goes when that has gone; as does all after the records. */
    private boolean passes(BatchOutline batch) {
        if (batch.withheld() || batch.baseOffset() >= log.layout().recordsEnd()) {
            passedTo = inDoubt ? passedTo : batch.nextOffset();
            partsEnd = !inDoubt && batch.withheld() && batch.length() > LEAST_PART_BYTES ? passedTo : partsEnd;
            return true;
        }
        return passes(batch.nextOffset(), batch.appendTimeMillis(), batch.length());
    }

    /** @return whether later batches may go too */
    private boolean passes(long nextOffset, long appendTimeMillis, int bytes) {
        bytesLeft -= bytes;
        inDoubt = !limits.passes(appendTimeMillis, bytesLeft);
        passedTo = inDoubt ? passedTo : Math.max(passedTo, nextOffset);
        return !inDoubt || limits.isFromTheFuture(appendTimeMillis);
    }
}
