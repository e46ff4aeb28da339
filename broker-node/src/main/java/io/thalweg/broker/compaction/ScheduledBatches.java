package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs among the batches that retention would delete. Reads the index, and the expired parts of a clean
 * section. A batch is needed in two cases:
 *
 * <ul>
 *   <li>It {@linkplain RetentionLimits#isScheduled is scheduled}, and has an unfinished record.
 *   <li>It follows a scheduled batch, and has a record that may wait for its key. The batch with the latest due
 *       time before it then stays even if it is finished, because the record's age counts from that time.
 * </ul>
 */
public record ScheduledBatches(LogicalLog log, RetentionLimits limits, RetentionWish expired) {

    /** Erasing alone copies no more than about a megabyte a second. */
    private static final long ERASURE_BYTES_PER_MILLI = 1_000;

    /** Jobs that finish one after another would otherwise have an idle log copied at that rate for weeks. */
    private static final long ERASURE_PAUSE_MILLIS = 3_600_000;

    /** Whether a scheduled batch is due after this time. */
    public boolean hasDueAfter(long millis) {
        return find(batch -> isScheduled(batch) && batch.maxCreateTimeMillis() > millis);
    }

    /** Limits the deletion to the batches below the first needed one. */
    public RetentionWish keep(UnfinishedJobs jobs) {
        var latest = new LatestDue();
        long[] start = {-1};
        boolean needed = find(batch -> {
            if (!isScheduled(batch)) {
                start[0] = latest.offset;
                return latest.offset >= 0 && jobs.mayWaitForKey(firstOf(batch), batch.nextOffset());
            }
            latest.add(batch);
            if (!jobs.overlaps(firstOf(batch), batch.nextOffset())) {
                return false;
            }
            boolean waited = extendsOtherJobs(latest) && jobs.mayWaitForKey(firstOf(batch), expired.logStart());
            start[0] = waited ? latest.offset : batch.baseOffset();
            return true;
        });
        return needed ? RetentionWish.at(log, start[0]) : expired;
    }

    /** The sorted base offsets of the batches with the latest due time before a record that may wait for its key. */
    long[] awaitedBatches(UnfinishedJobs jobs) {
        var latest = new LatestDue();
        LongStream.Builder offsets = LongStream.builder();
        long[] added = {-1};
        find(batch -> {
            boolean scheduled = isScheduled(batch);
            if (scheduled) {
                latest.add(batch);
            }
            if (latest.offset > added[0]
                    && latest.offset != batch.baseOffset()
                    && (!scheduled || extendsOtherJobs(latest))
                    && jobs.mayWaitForKey(firstOf(batch), batch.nextOffset())) {
                offsets.add(latest.offset);
                added[0] = latest.offset;
            }
            return false;
        });
        return offsets.build().toArray();
    }

    /** Only a time limit needs the due time. A job that finished before that was cancelled, and must not stay. */
    private boolean extendsOtherJobs(LatestDue latest) {
        return limits.appendedBeforeMillis() != Long.MIN_VALUE && !limits.isFromTheFuture(latest.millis);
    }

    private static final class LatestDue {
        private long offset = -1;
        private long millis = Long.MIN_VALUE;

        void add(BatchOutline batch) {
            if (batch.maxCreateTimeMillis() >= millis) {
                offset = batch.baseOffset();
                millis = batch.maxCreateTimeMillis();
            }
        }
    }

    /** Whether the batches with unfinished records are larger than this; if those are unknown, the ones not yet due. */
    public boolean exceeds(UnfinishedJobs jobs, long maxBytes, long nowMillis) {
        long[] bytes = {0};
        return find(batch -> {
            boolean needed = isScheduled(batch)
                    ? (jobs.isExact() || batch.maxCreateTimeMillis() > nowMillis)
                            && jobs.overlaps(firstOf(batch), batch.nextOffset())
                    : jobs.isExact() && jobs.mayWaitForKey(firstOf(batch), batch.nextOffset());
            bytes[0] += needed ? batch.length() : 0;
            return bytes[0] > maxBytes;
        });
    }

    /**
     * Whether a {@link JobCleaning} is possible and useful. A cut must pass the previous clean section, so a cleaning
     * waits until the records before that have expired.
     *
     * @param minBytes fewer expired bytes stay, as do fewer than the previous cleaning has copied
     */
    public boolean isCleaningDue(long minBytes, long nowMillis) {
        CleanSection last = log.layout().cleanSection();
        long cut = cut();
        if (log.layout().hasTier() || (last != null && cut <= last.offset())) {
            return false;
        }
        Directory directory = log.directory();
        long copiedBytes = directory.bytesFrom(0);
        long copyMillis = copiedBytes / ERASURE_BYTES_PER_MILLI;
        long pauseMillis = Math.max(copyMillis, Math.min(ERASURE_PAUSE_MILLIS, 1_000 * copyMillis));
        boolean erases = copiedBytes > 0
                && directory.parts().get(0).firstOffset() < log.layout().logStart()
                && nowMillis - directory.cleanedMillis() >= pauseMillis;
        long[] missingBytes = {Math.max(minBytes, copiedBytes)};
        log.outline(log.layout().logStart(), batch -> {
            missingBytes[0] -= batch.baseOffset() < cut && !batch.withheld() ? batch.length() : 0;
            return batch.baseOffset() < cut && missingBytes[0] >= 0;
        });
        return (erases || missingBytes[0] < 0) && !Backlog.endsWithCopy(log);
    }

    /**
     * Whether an earlier cleaning has copied records that are deleted by now, and retention has not passed those copies
     * within half of {@code storage.erase.after}.
     */
    public boolean isErasureDue(@Nullable Duration eraseAfter, long nowMillis) {
        LogLayout layout = log.layout();
        long start = Math.max(layout.storedStart(), layout.logStart());
        if (eraseAfter == null || layout.withheldEnd() <= start || layout.hasTier()) {
            return false;
        }
        long[] copiedMillis = {nowMillis};
        log.outline(layout.withheldEnd() - 1, batch -> {
            copiedMillis[0] = batch.appendTimeMillis();
            return false;
        });
        return nowMillis - copiedMillis[0] >= eraseAfter.toMillis() / 2
                && (layout.cleanSection() == null
                        || log.directory().parts().stream().anyMatch(part -> part.firstOffset() < layout.logStart()))
                && erasureCut() <= log.cleanableEnd()
                && !Backlog.endsWithCopy(log);
    }

    /** As {@link #cut}, but also after everything that earlier cleanings have written. */
    long erasureCut() {
        CleanSection last = log.layout().cleanSection();
        return Math.max(Math.max(cut(), log.layout().withheldEnd()), last == null ? 0 : last.offset() + 1);
    }

    /** All records below this batch boundary have expired. */
    long cut() {
        long end = log.cleanableEnd();
        return expired.logStart() >= log.layout().recordsEnd() ? end : Math.min(end, expired.logStart());
    }

    private long firstOf(BatchOutline batch) {
        return Math.max(batch.baseOffset(), log.layout().logStart());
    }

    private boolean isScheduled(BatchOutline batch) {
        return limits.isScheduled(batch.appendTimeMillis(), batch.maxCreateTimeMillis());
    }

    /** Tests the expired batches in offset order, until one matches. */
    private boolean find(Predicate<BatchOutline> matches) {
        long from = log.layout().logStart();
        for (Part part : log.directory().partsFrom(from)) {
            for (RecordBatch batch : RecordBatches.of(log.batchesOf(part))) {
                if (batch.baseOffset() >= expired.logStart()) {
                    return false;
                }
                var outline = new BatchOutline(
                        batch.baseOffset(),
                        batch.nextOffset(),
                        batch.length(),
                        batch.appendTimeMillis(),
                        batch.maxCreateTimeMillis(),
                        false);
                if (batch.nextOffset() > from && matches.test(outline)) {
                    return true;
                }
            }
        }
        boolean[] found = {false};
        log.outline(from, batch -> {
            boolean inRange = batch.baseOffset() < expired.logStart();
            found[0] = inRange && !batch.withheld() && matches.test(batch);
            return inRange && !found[0];
        });
        return found[0];
    }
}
